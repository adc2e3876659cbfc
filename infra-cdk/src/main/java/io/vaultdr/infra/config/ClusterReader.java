package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.MadeCluster;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Servers;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.AwsLogin;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.runtime.VaultSettings.Tag;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the clusters of a vault's two sides; {@code shared} is what they have in common if the CDK app makes them. */
record ClusterReader(VaultReader vault, Stage stage, Optional<MadeClusterReader.Shared> shared) {
    private static final String LOGIN = "how functions log in, for example { approle: payments-vault-dr }";
    private static final String INSTANCES = "the one tag by which its servers are found, for example { Name: vault }";

    private record Login(String approle, Optional<AwsLogin> aws) {}

    Optional<Servers> servers() {
        return shared.map(MadeClusterReader.Shared::servers);
    }

    Cluster read(Section section, Side side) {
        URI address = section.required("address", ValueFormat.ADDRESS);
        Login login = section.required("login", LOGIN, it -> new Login(it.required("approle", ValueFormat.SECRET),
                it.optional("aws", aws -> awsLogin(aws, ValueFormat.TEXT))));
        String region = section.required("region", ValueFormat.REGION);
        Optional<String> serverName = section.optional("serverName", ValueFormat.HOST);
        Optional<String> ca = section.optional("ca", ValueFormat.PEM).flatMap(path -> pem(section, path));
        Network network = ConfigFile.network(section);
        Optional<MadeCluster> made = MadeClusterReader.read(vault.section(), section, shared);
        if (made.isPresent()) {
            // Functions ask single nodes by their own addresses, which change.
            return new Cluster(region, address, List.of(address), serverName.or(() -> Optional.of(address.getHost())),
                    ca, login.approle(), network, Optional.of(Names.group(vault.prefix(), vault.id(), side)),
                    Optional.of(Names.instances(vault.id(), side)), servers().map(Servers::nodes).orElse(1),
                    servers().flatMap(Servers::awsLogin).or(login::aws), made);
        }
        List<URI> nodes = section.list("nodes", ValueFormat.ADDRESS);
        Optional<Tag> instances = section.optional("instances", INSTANCES, ClusterReader::instances)
                .flatMap(tag -> tag);
        if (stage.compareTo(Stage.OBSERVE) >= 0) {
            section.needs("instances", INSTANCES);
            if (side == Side.DR) {
                section.needs("autoScalingGroup", "the group that its servers belong to");
                section.needs("voters", "how many voting nodes it grows to, for example 5");
            }
        }
        return new Cluster(region, address, nodes.isEmpty() ? List.of(address) : nodes, serverName, ca, login.approle(),
                network, section.optional("autoScalingGroup", ValueFormat.TEXT), instances,
                section.optional("voters", ValueFormat.number(1, 7)).orElse(Math.max(1, nodes.size())), login.aws(),
                Optional.empty());
    }

    static AwsLogin awsLogin(Section section, ValueFormat<String> serverId) {
        return new AwsLogin(section.optional("mount", ValueFormat.AUTH_MOUNT).orElse("aws"),
                section.optional("serverId", serverId));
    }

    private static Optional<Tag> instances(Section section) {
        if (section.keys().size() != 1) {
            section.mistake("", section.keys().size() + " tags", INSTANCES);
            return Optional.empty();
        }
        String key = section.keys().iterator().next();
        return Optional.of(new Tag(key, section.required(key, ValueFormat.TEXT)));
    }

    private Optional<String> pem(Section section, String relative) {
        Path path = vault.file().toAbsolutePath().resolveSibling(relative);
        try {
            String pem = Files.readString(path).strip();
            if (!pem.contains("-----BEGIN CERTIFICATE-----")) {
                section.mistake("ca", "'" + relative + "' without a certificate", "a PEM file");
            } else if (pem.length() > 8192) {
                section.mistake("ca", "'" + relative + "' of " + pem.length() + " characters",
                        "8192 at the most, the authority only");
            } else {
                return Optional.of(pem);
            }
        } catch (IOException e) {
            section.mistake("ca", "'" + relative + "', which can't be read", "a PEM file beside the YAML");
        }
        return Optional.empty();
    }

    /** Checks logins by AWS roles against the rest of the vault. */
    void logins(Vault read) {
        Section section = vault.section();
        Optional<AwsLogin> home = read.home().awsLogin();
        Optional<AwsLogin> dr = read.dr().flatMap(Cluster::awsLogin);
        if (home.isEmpty() && dr.isEmpty()) {
            return;
        }
        section.mistakeIf(read.edition() == Edition.VAULT && read.made(), "cluster", "a login by aws",
                "AppRoles: InitializeCluster sets up no other login");
        section.mistakeIf(read.edition() != Edition.VAULT && !read.made(), "edition", "openbao with a login by aws",
                "vault, or login: { approle } alone: OpenBao has no AWS auth method built in");
        section.mistakeIf(read.dr().isPresent() && !home.equals(dr), "dr", "another login by aws than home's",
                "the same mount and serverId: the DR side gets both with the snapshot");
        section.mistakeIf(vault.account().isEmpty() && !read.made(), "home", "a login by aws without account",
                "'account' at the top as well: the roles that may log in must not depend on who is signed in");
    }
}
