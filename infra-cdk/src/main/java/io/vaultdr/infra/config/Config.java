package io.vaultdr.infra.config;

import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.ProofSettings.Seal;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.runtime.VaultSettings.AwsLogin;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Failover.Prefer;
import io.vaultdr.runtime.VaultSettings.Failover.Strategy;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.runtime.VaultSettings.Tag;
import io.vaultdr.runtime.VaultSettings.Vantage;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login.Intent;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A valid configuration. {@link ConfigFile} reads it.
 *
 * @param prefix what all names begin with
 * @param account the AWS account id; empty: the account that {@code cdk deploy} is signed in to
 * @param tags tags for every resource that can have some
 * @param permissionsBoundary the ARN of the policy that bounds every role
 * @param vantages the regions that probe every vault: region → network
 * @param vaults sorted by name
 */
public record Config(Path file, String prefix, Optional<String> account, Map<String, String> tags,
        Optional<String> permissionsBoundary, Egress egress, Map<String, Network> vantages, List<Vault> vaults) {
    /** The account for work that needs names, but calls nothing. */
    public static final String ANY_ACCOUNT = "000000000000";

    public Config {
        Deployment deployment = new Deployment(prefix, account, vantages);
        vaults = vaults.stream().map(vault -> vault.in(deployment)).toList();
    }

    /** The keys at the top of the file that each vault needs. */
    public record Deployment(String prefix, Optional<String> account, Map<String, Network> vantages) {}

    /** How functions in a VPC reach AWS. */
    public enum Egress {
        NAT, ENDPOINTS
    }

    /** A network for functions; without subnets it is the VPC's private ones, which are looked up at deployment. */
    public record Network(String vpc, List<String> subnets) {}

    /**
     * A vault.
     *
     * @param strategy what runs in the DR region before a promotion
     * @param servers what the clusters have in common that the CDK app makes; empty: it makes none
     * @param copyTo the region of the second bucket; that of the DR side if there is one
     * @param copyAccount the account of this bucket, its key, its Retention and the prover; empty: home's account
     * @param inCopyAccount whether this record is the copy account's view, see {@link #there}
     * @param breakGlass how people log in as administrators after a restore
     * @param pages mail addresses and https URLs to page
     * @param activeActive the other regions of a cluster over three
     */
    public record Vault(Deployment deployment, VaultId id, Edition edition, Stage stage, Strategy strategy,
            Optional<Servers> servers, Cluster home, Optional<Cluster> dr, Optional<String> copyTo,
            Optional<String> copyAccount, boolean inCopyAccount, Service service, Snapshots snapshots,
            Optional<Prove> prove, Goals goals, Optional<Traffic> traffic, Timings timings, BreakGlass breakGlass,
            List<String> pages, Optional<ActiveActive> activeActive) {
        /** The names of its resources, for stacks in its account: home's, or that of {@link #there}. */
        public Names names() {
            String own = deployment.account().orElseThrow();
            String copy = copyAccount.orElse(own);
            return new Names(deployment.prefix(), id, inCopyAccount ? copy : own,
                    copyTo.map(region -> Map.of(home.region(), own, region, copy)).orElse(Map.of(home.region(), own)),
                    snapshots.existing());
        }

        /**
         * Whether it has a standby and the stage is {@code observe} or later: then home is probed, and the DR cluster
         * exists.
         */
        public boolean probed() {
            return stage.compareTo(Stage.OBSERVE) >= 0 && activeActive.isEmpty();
        }

        /** How snapshots are proven; empty before the stage {@code proven}. */
        public Optional<Prove> proving() {
            return prove.filter(it -> stage.compareTo(Stage.PROVEN) >= 0);
        }

        /** The region where snapshots are proven: the one that a failover restores from. */
        public String proofRegion() {
            return bucketRegions().getLast();
        }

        /** What the names of the logins' secrets begin with in {@link #proofRegion}. */
        public String proofLogin() {
            return dr.orElse(home).login();
        }

        /** The region where drills run: that of the proofs, if those are in home's account. */
        public String drillRegion() {
            return copyAccount.isPresent() && !probed() ? home.region() : proofRegion();
        }

        /** The regions in which home's account has a Backup stack. */
        public List<String> backupRegions() {
            return bucketRegions().stream()
                    .filter(region -> copyAccount.isEmpty() || region.equals(home.region()) || probed())
                    .toList();
        }

        /**
         * The vault as stacks in the copy's account see it: they prove and keep snapshots, without a ledger or a DR
         * cluster. Without such an account it is the vault itself.
         */
        public Vault there() {
            return copyAccount.isEmpty()
                    ? this
                    : with(deployment, stage.compareTo(Stage.PROVEN) < 0 ? stage : Stage.PROVEN, Optional.empty(),
                            true);
        }

        /** The same vault on another stage. */
        public Vault on(Stage other) {
            return with(deployment, other, dr, inCopyAccount);
        }

        /** The same vault with an account, unless it has one. */
        public Vault inAccount(String account) {
            return in(new Deployment(deployment.prefix(), deployment.account().or(() -> Optional.of(account)),
                    deployment.vantages()));
        }

        private Vault in(Deployment other) {
            return with(other, stage, dr, inCopyAccount);
        }

        private Vault with(Deployment in, Stage otherStage, Optional<Cluster> otherDr, boolean copy) {
            return new Vault(in, id, edition, otherStage, strategy, servers.filter(it -> !copy),
                    copy ? home.unmade() : home, otherDr, copyTo, copyAccount, copy, service, snapshots, prove, goals,
                    traffic.filter(it -> !copy), timings, breakGlass, pages, activeActive);
        }

        /** The regions that watch vaults. */
        public Set<String> vantages() {
            return deployment.vantages().keySet();
        }

        /** The regions that watch vaults, without home's. */
        public List<String> vantagesOutsideHome() {
            return vantages().stream().filter(region -> !region.equals(home.region())).toList();
        }

        /** What a region that watches is for this vault: home's, the DR side's, or a third one. */
        public Vantage.Role role(String region) {
            return region.equals(home.region()) ? Vantage.Role.HOME
                    : dr.filter(it -> it.region().equals(region)).isPresent() ? Vantage.Role.DR
                    : Vantage.Role.WITNESS;
        }

        /** The first region that watches and is neither home's nor the DR side's. */
        public Optional<String> witness() {
            return vantages().stream().filter(region -> role(region) == Vantage.Role.WITNESS).findFirst();
        }

        public Cluster cluster(Side side) {
            return switch (side) {
                case HOME -> home;
                case DR -> drCluster();
                case SECOND -> activeActive.orElseThrow().second();
                case THIRD -> activeActive.orElseThrow().third();
            };
        }

        /** The configured sides, home first. */
        public List<Side> sides() {
            return activeActive.isPresent() ? Side.ACTIVE_ACTIVE
                    : dr.isPresent() ? Side.WITH_STANDBY
                    : List.of(Side.HOME);
        }

        /**
         * The regions' parts of the cluster that {@code cluster} belongs to: all three of an active-active one, or
         * itself.
         */
        public List<Cluster> whole(Cluster cluster) {
            return activeActive.isPresent() ? sides().stream().map(this::cluster).toList() : List.of(cluster);
        }

        /** The address ranges of the other nodes of the cluster that {@code cluster} belongs to. */
        public List<Cidr> peerRanges(Cluster cluster) {
            return Stream
                    .concat(whole(cluster).stream()
                            .filter(it -> !it.equals(cluster))
                            .flatMap(it -> it.made().orElseThrow().subnets().values().stream()),
                            activeActive.flatMap(ActiveActive::adopt).stream().flatMap(it -> it.nodes().stream()))
                    .distinct()
                    .toList();
        }

        /** Whether vault-dr initialises home's cluster, and keeps its recovery keys. */
        public boolean initialises() {
            return home.made().isPresent() && activeActive.flatMap(ActiveActive::adopt).isEmpty();
        }

        /** The DR cluster. Every probed vault has one. */
        public Cluster drCluster() {
            return dr.orElseThrow();
        }

        /** The cluster whose snapshots the functions in a region take, if there is one. */
        public Optional<Cluster> clusterIn(String region) {
            return whole(home).stream()
                    .filter(it -> it.region().equals(region))
                    .findFirst()
                    .or(() -> dr.filter(_ -> probed()));
        }

        /** The regions with snapshots: home's first, that of the proofs last. */
        public List<String> bucketRegions() {
            if (activeActive.isPresent()) {
                return List.of(home.region(), cluster(Side.THIRD).region(), cluster(Side.SECOND).region());
            }
            return copyTo.map(copy -> List.of(home.region(), copy)).orElse(List.of(home.region()));
        }

        /** Whether drills boot a cluster. They need the image and the key of a DR cluster that the CDK app makes. */
        public boolean bootsDrills() {
            return proving().isPresent() && probed() && dr.flatMap(Cluster::made).isPresent()
                    && proofRegion().equals(drCluster().region());
        }

        /** Whether the CDK app makes a cluster of this vault. */
        public boolean made() {
            return !madeSides().isEmpty();
        }

        /** The sides whose cluster the CDK app makes, also if the stage doesn't deploy it yet. */
        public List<Side> madeSides() {
            return sides().stream().filter(side -> cluster(side).made().isPresent()).toList();
        }

        /** The side whose made cluster is deployed in a region. */
        public Optional<Side> madeIn(String region) {
            return madeSides().stream()
                    .filter(side -> side != Side.DR || probed())
                    .filter(side -> cluster(side).region().equals(region))
                    .findFirst();
        }

        /**
         * The regions with a Cluster stack. A made home has one in each region, for its seal key and its recovery keys;
         * otherwise only a made DR cluster has one.
         */
        public List<String> clusterRegions() {
            return bucketRegions().stream()
                    .filter(region -> home.made().isPresent() || madeIn(region).isPresent())
                    .toList();
        }

        /** The smallest number of instances of a made cluster. */
        public int fewest(Side side) {
            return switch (side) {
                case HOME, SECOND,
                        THIRD ->
                    activeActive.isPresent()
                            ? side.share(servers.orElseThrow().nodes(), sides())
                            : servers.orElseThrow().nodes();
                case DR -> strategy == Strategy.PILOT_LIGHT ? 0 : 1;
            };
        }

        /** How many instances are reserved in each zone of a made DR cluster, if any are. */
        public int reservedPerZone() {
            return Math.ceilDiv(servers.orElseThrow().nodes(), drCluster().made().orElseThrow().zones());
        }

        /** The logins that its clusters get. */
        public List<Intent> logins() {
            return new VaultSetup(proving().map(Prove::recover).orElse(List.of()), made(), Optional.empty(),
                    breakGlass.login()).intents();
        }

        /** The file of a made cluster's audit device, the same on every node. */
        public String auditFile() {
            return "/var/log/" + edition.name().toLowerCase(Locale.ROOT) + "/audit.log";
        }
    }

    /**
     * A cluster.
     *
     * @param ca its certificate authority in PEM; empty: one that Java trusts
     * @param login what the names of its logins' secrets begin with
     * @param awsLogin how functions log in by their own AWS role; empty: by AppRole
     * @param made what the CDK app makes it of; empty: it exists already
     */
    public record Cluster(String region, URI address, List<URI> nodes, Optional<String> serverName, Optional<String> ca,
            String login, Network network, Optional<String> autoScalingGroup, Optional<Tag> instances, int voters,
            Optional<AwsLogin> awsLogin, Optional<MadeCluster> made) {
        /** The tag of its instances; a placeholder before the stage {@code observe}, for {@code config check}. */
        public Tag instanceTag() {
            return instances.orElse(new Tag("TAG", "VALUE"));
        }

        /** Its Auto Scaling group; a placeholder before the stage {@code observe}, for {@code config check}. */
        public String groupName() {
            return autoScalingGroup.orElse("GROUP");
        }

        /** The same cluster as one that the CDK app doesn't make. */
        private Cluster unmade() {
            return new Cluster(region, address, nodes, serverName, ca, login, network, autoScalingGroup, instances,
                    voters, awsLogin, Optional.empty());
        }
    }

    /**
     * What the clusters of a vault have in common that the CDK app makes.
     *
     * @param nodes how many nodes a complete cluster has
     * @param instanceType a type with an arm64 processor
     * @param sealKey the ARN of an existing multi-Region key; empty: the stacks make one
     * @param awsLogin how functions log in by their own AWS role; empty: by AppRole
     * @param licence the secret with Vault Enterprise's licence
     * @param selfFence whether home's nodes stop when they can't check for a quarantine
     * @param capacityReservation whether the DR side's instances are reserved
     * @param protect whether the stacks have termination protection
     */
    public record Servers(int nodes, String instanceType, int volumeGiB, Optional<String> sealKey,
            Optional<AwsLogin> awsLogin, Optional<String> licence, boolean selfFence, boolean capacityReservation,
            boolean protect) {}

    /**
     * A cluster that the CDK app makes.
     *
     * @param zone the hosted zone of its address
     * @param subnets availability zone → address range of the new subnet for nodes
     * @param routeTables availability zone → route table of that subnet
     * @param clients who may connect to the load balancer
     * @param functions where functions run that connect to single nodes
     * @param reaches what the servers may connect to besides AWS, such as databases
     * @param tls the secret with the servers' certificate and its key
     */
    public record MadeCluster(String zone, Map<String, Cidr> subnets, Map<String, String> routeTables,
            List<Cidr> clients, List<Cidr> functions, List<Destination> reaches, String tls, Server server) {
        public int zones() {
            return subnets.size();
        }
    }

    /**
     * How people log in as administrators after a restore.
     *
     * @param role the ARN of the only role that reads this login and a made cluster's recovery keys, and deletes its
     * seal key; empty: the stacks of a made cluster make one, and IAM alone protects the login of another cluster
     * @param login whether there is such a login
     */
    public record BreakGlass(Optional<String> role, boolean login) {}

    /**
     * One cluster over three regions.
     *
     * @param name the DNS name that leads to the nearest healthy region
     * @param staleReads how long a node without contact to a leader goes on answering reads
     * @param quietWrites leadership goes home only below so many Raft entries a second; 0: never
     * @param adopt the cluster that the nodes join, if vault-dr didn't initialise it
     */
    public record ActiveActive(Cluster second, Cluster third, Optional<String> name, Duration staleReads,
            int quietWrites, Optional<Adopted> adopt) {}

    /**
     * The address of an existing cluster, and the address ranges of its nodes. Both are empty once its nodes are gone.
     */
    public record Adopted(Optional<URI> address, List<Cidr> nodes) {}

    /** An address range, at one TCP port. */
    public record Destination(Cidr range, int port) {}

    /**
     * The programs of a node.
     *
     * @param version as the server reports it
     * @param binary the server, for Linux on arm64
     * @param plugins file name, which the cluster's plugin catalog calls command → plugin
     */
    public record Server(Version version, Artifact binary, Optional<Artifact> sealPlugin,
            Map<String, Artifact> plugins) {
        public Stream<Artifact> programs() {
            return Config.programs(binary, sealPlugin, plugins);
        }
    }

    private static Stream<Artifact> programs(Artifact server, Optional<Artifact> sealPlugin,
            Map<String, Artifact> plugins) {
        return Stream.of(Stream.of(server), sealPlugin.stream(), plugins.values().stream()).flatMap(it -> it);
    }

    /** How the server runs on the nodes, the same on both sides. */
    public record Service(String unit, String dataDirectory) {}

    /**
     * How snapshots are taken and kept.
     *
     * @param largest the size of the largest snapshot in bytes, which decides on the functions' memory and scratch
     * space
     * @param existing region → an existing bucket; in other regions the stacks make one
     */
    public record Snapshots(Duration every, long largest, RetentionSettings keep, Optional<Lock> lock,
            Map<String, Existing> existing) {}

    /** An existing bucket, and the ARN of the key of its default encryption. */
    public record Existing(String bucket, String key) {}

    /** The default retention of a bucket with object lock. */
    public record Lock(int days, Mode mode) {
        public enum Mode {
            /** Some roles may be allowed to shorten it. */
            GOVERNANCE,
            /** Nobody can shorten it, not even the account's root user or AWS. */
            COMPLIANCE
        }
    }

    /**
     * How snapshots are proven.
     *
     * @param server the program that restores them, for Linux on arm64
     * @param plugins as {@link Server} has them
     * @param licence the secret with Vault Enterprise's licence
     * @param seal what opens the snapshots
     * @param maxAge how old the newest proven snapshot may be
     * @param prefer which snapshot a promotion restores
     * @param network an existing network for the prover; empty: the stack makes an isolated one
     * @param recover the KV paths that {@code restore --only} may read; empty: none
     */
    public record Prove(Artifact server, Optional<Artifact> sealPlugin, Map<String, Artifact> plugins,
            Optional<String> licence, Seal seal, Duration maxAge, Prefer prefer, Optional<Network> network,
            List<String> recover) {
        /** The smallest section, as messages show it. */
        public static final String EXPECTED = "{ server: { key, sha256 }, seal: { kms: ARN } }: what restores each"
                + " snapshot";

        public Stream<Artifact> programs() {
            return Config.programs(server, sealPlugin, plugins);
        }
    }

    /** A file in S3; without a bucket it is in the one that the stacks make for servers. */
    public record Artifact(Optional<String> bucket, String key, String sha256) {}

    /**
     * The goals of drills.
     *
     * @param rpo how old the newest proven snapshot may be
     * @param rto how long the steps may take
     */
    public record Goals(Duration rpo, Duration rto) {}

    /** The clients' record, and its target on each side. */
    public record Traffic(String zone, String name, int ttl, String home, String dr, Flag flag) {
        /** What the traffic flag is. */
        public enum Flag {
            /** An object that Route 53's health checkers read, in a bucket of its own. */
            OBJECT,
            /** A metric with an alarm: slower, but nothing is readable without a signature. */
            METRIC
        }
    }

    /** The waiting times and limits of a failover. */
    public record Timings(Duration coolDown, Duration askAgainAfter, Duration approvalTimeout, Duration acceptedLoss,
            Duration snapshotMaxAge) {}

    /** The same configuration with an account, unless it has one. */
    public Config inAccount(String id) {
        return new Config(file, prefix, account.or(() -> Optional.of(id)), tags, permissionsBoundary, egress, vantages,
                vaults);
    }

    /**
     * The policy that bounds the roles of an account. In the copy's account it is the policy of the same name there,
     * since a role can't have another account's boundary.
     */
    public Optional<String> boundary(String in) {
        return account.filter(in::equals).isPresent()
                ? permissionsBoundary
                : permissionsBoundary.map(arn -> arn.replaceFirst("::\\d{12}:", "::" + in + ":"));
    }

    public Config with(List<Vault> others) {
        return new Config(file, prefix, account, tags, permissionsBoundary, egress, vantages, others);
    }

    public Optional<Vault> vault(String name) {
        return vaults.stream().filter(vault -> vault.id().value().equals(name)).findFirst();
    }

    public List<Vault> probedVaults() {
        return vaults.stream().filter(Vault::probed).toList();
    }
}
