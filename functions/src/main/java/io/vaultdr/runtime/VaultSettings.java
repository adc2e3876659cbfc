package io.vaultdr.runtime;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.vaultdr.model.Cidr;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.model.VaultId;

import java.lang.module.ModuleDescriptor.Version;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a function knows about its vault. The CDK app writes all names here, so no function has to build one.
 *
 * @param edition which server runs on both sides
 * @param account the AWS account that the function runs in, 12 digits
 * @param dr the DR cluster; absent below the stage {@code observe}
 * @param buckets the buckets for snapshots, home's region first; the serving side writes to all of them
 * @param vantages the regions that probe; empty below the stage {@code observe}
 * @param failover settings that exist from the stage {@code observe} on
 * @param traffic how clients are redirected; empty if vault-dr doesn't redirect them
 * @param slot how long a probing slot lasts
 * @param snapshotEvery how often the schedule takes a snapshot
 * @param topicArn the SNS topic in the function's region that pages people
 * @param activeActive the other regions of a cluster over three
 */
public record VaultSettings(VaultId vault, Edition edition, Stage stage, String account, Cluster home,
        Optional<Cluster> dr, List<Bucket> buckets, List<Vantage> vantages, Optional<Failover> failover,
        Optional<Traffic> traffic, Duration slot, Duration snapshotEvery, String topicArn,
        Optional<ActiveActive> activeActive) {

    /** Which server a vault runs. */
    public enum Edition {
        OPENBAO("OpenBao", "2.6"), VAULT("Vault", "1.14");

        private static final Pattern MINOR = Pattern.compile("\\d+\\.\\d+");

        private final String product;
        private final String oldest;

        Edition(String product, String oldest) {
            this.product = product;
            this.oldest = oldest;
        }

        /** The oldest version that is supported, such as {@code 1.14}. */
        public String oldest() {
            return oldest;
        }

        /** Why a server of {@code version} isn't supported; empty if it is. */
        public Optional<String> tooOld(String version) {
            Matcher minor = MINOR.matcher(version);
            return minor.lookingAt() && Version.parse(minor.group()).compareTo(Version.parse(oldest)) < 0
                    ? Optional.of(this + " " + version + " is too old, the oldest that vault-dr supports is " + oldest)
                    : Optional.empty();
        }

        /** The product's name. */
        @Override
        public String toString() {
            return product;
        }
    }

    /** The stages. Each includes those before it. */
    public enum Stage {
        BACKUP, PROVEN, OBSERVE, APPROVAL, AUTOMATIC
    }

    /**
     * One cluster.
     *
     * @param address what clients use, scheme and port included
     * @param nodes each node's own API address; not empty
     * @param serverName the name in the servers' certificates, if it isn't the host of the URI
     * @param login the prefix of its AppRole secrets in Secrets Manager: {@code <login>/<intent>} holds
     * {@code {"role_id":…,"secret_id":…}}
     * @param autoScalingGroup the group its nodes belong to; needed on the DR side
     * @param instanceTag the tag by which Systems Manager finds its instances; needed from the stage {@code observe} on
     * @param voters how many voting nodes the cluster has when it is complete
     * @param awsLogin how functions log in with their own AWS role; empty: by AppRole
     * @param made more settings if the CDK app made the cluster; empty if it existed before
     */
    public record Cluster(String region, URI address, List<URI> nodes, Optional<String> serverName, String login,
            Optional<String> autoScalingGroup, Optional<Tag> instanceTag, int voters, Optional<AwsLogin> awsLogin,
            Optional<Made> made) {}

    /**
     * Login with an AWS role. Only HashiCorp Vault has it built in.
     *
     * @param mount the path of the auth method
     * @param serverId the value of {@code X-Vault-AWS-IAM-Server-ID} that the mount expects
     */
    public record AwsLogin(String mount, Optional<String> serverId) {}

    /**
     * Settings of a cluster that the CDK app made. Its node ids are its instance ids.
     *
     * @param nodes how many instances its group has when it is complete: 3, 5 or 7
     * @param launchHook the lifecycle hook that holds a new instance until its node votes
     * @param terminationHook the lifecycle hook that holds an instance until its node may be removed
     * @param holdLimit how long an instance is held if the cluster would lose its fault tolerance without it
     * @param recoveryKeys the secret for the recovery keys, in each region of the vault
     * @param initialisation the secret in home's region that remembers the state of the initialisation
     * @param wipeDocument the SSM document that wipes a node and starts it blank
     * @param auditFile the audit device's file, the same on every node
     * @param breakGlass whether there is a login for people, who need it after a restore
     */
    public record Made(int nodes, String launchHook, String terminationHook, Duration holdLimit, String recoveryKeys,
            String initialisation, String wipeDocument, String auditFile, boolean breakGlass) {}

    /**
     * Settings of one cluster over three regions. Each region is a {@link Cluster} with its share of the voters.
     *
     * @param subnets the subnets of each side's nodes
     * @param staleReads how long a node without contact to a leader goes on answering reads
     * @param coolDown how long after a healing there is no other one, and how long all nodes have to be healthy before
     * leadership goes home
     * @param askAgainAfter how long a rejection holds
     * @param quietWrites leadership goes home only below so many Raft entries a second; 0: never
     * @param marks the SSM parameter in each region that names removed nodes
     * @param memberDocument the SSM document that prints what a node holds
     * @param adopted whether the nodes joined a cluster that existed before
     */
    public record ActiveActive(Cluster second, Cluster third, Map<Side, List<Cidr>> subnets, Duration staleReads,
            Duration coolDown, Duration askAgainAfter, int quietWrites, String marks, String memberDocument,
            boolean adopted) {
        /**
         * The side of the node at {@code host:port}. Nodes outside all subnets are those of an adopted cluster, at
         * home.
         */
        public Side sideOf(String address) {
            String host = address.replaceFirst(":\\d+$", "");
            return subnets.entrySet()
                    .stream()
                    .filter(it -> it.getValue().stream().anyMatch(range -> range.contains(host)))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(Side.HOME);
        }
    }

    public record Tag(String key, String value) {}

    /**
     * A bucket.
     *
     * @param account its owner, 12 digits; S3 refuses a call if the bucket has another one
     * @param key the ARN of the KMS key that uploads name, because bucket policies may demand it; empty: the bucket's
     * default encryption
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Bucket(String region, String name, String account, Optional<String> key) {
        /** A bucket with default encryption. */
        public Bucket(String region, String name, String account) {
            this(region, name, account, Optional.empty());
        }

        /** The address of an object, for people. */
        public String uri(String object) {
            return "s3://" + name + "/" + object;
        }
    }

    /** A region from which vaults are probed. */
    public record Vantage(String region, Role role) {
        /** Where a vantage is. Only one outside home's region can say that home is down. */
        public enum Role {
            HOME, DR, WITNESS
        }
    }

    /**
     * Settings for a failover.
     *
     * @param table the ledger, a DynamoDB table in the DR region
     * @param stageParameter the SSM parameter with the stage that was deployed last, in home's and the DR region
     * @param stateMachineArn the failover's state machine, in the DR region
     * @param restartDocument the SSM document that restarts the server on a DR node
     * @param wipeDocument the SSM document that wipes a blank DR node and starts it again
     * @param withoutAuditDocument the SSM document that restarts the server on a DR node without the audit blocks of
     * its configuration, until its next restart
     * @param configurationDocument the SSM document that prints how the server on a DR node is configured
     * @param stopDocument the SSM document that stops the server on home's nodes
     * @param serviceUnit the systemd unit of the server on the nodes
     * @param coolDown how long after a failover there is no other one
     * @param askAgainAfter how long after a rejection or no answer nobody is asked again
     * @param approvalTimeout how long a person may take to answer
     * @param acceptedLoss the predicted loss up to which nobody has to be asked
     * @param snapshotMaxAge if the newest snapshot is older than this, DR isn't ready
     * @param provenMaxAge the same for the newest proven snapshot; empty if snapshots aren't proven
     * @param prefer which snapshot a failover restores
     * @param strategy what runs in the DR region before a failover
     */
    public record Failover(String table, String stageParameter, String stateMachineArn, String restartDocument,
            String wipeDocument, String withoutAuditDocument, String configurationDocument, String stopDocument,
            String serviceUnit, Duration coolDown, Duration askAgainAfter, Duration approvalTimeout,
            Duration acceptedLoss, Duration snapshotMaxAge, Optional<Duration> provenMaxAge, Prefer prefer,
            Strategy strategy) {

        /** What runs in the DR region before a failover. */
        public enum Strategy {
            /** No instance. A failover starts the first one. */
            PILOT_LIGHT,
            /** One node that isn't initialised. */
            WARM_STANDBY,
            /** There is no failover: one cluster has voters in three regions. */
            ACTIVE_ACTIVE
        }

        /** Which snapshot a failover restores. */
        public enum Prefer {
            /** The newest proven one, or the newest one if none is proven. */
            PROVEN,
            /** The newest one, proven or not. */
            LESS_LOSS
        }
    }

    /**
     * How clients are redirected.
     *
     * @param hostedZoneId the Route 53 zone of the record
     * @param recordName the CNAME that clients use, without a trailing dot
     * @param homeSetIdentifier the set identifier of home's weighted record
     * @param drSetIdentifier the set identifier of the DR side's weighted record
     * @param flags the traffic flags; one is enough to redirect clients
     */
    public record Traffic(String hostedZoneId, String recordName, String homeSetIdentifier, String drSetIdentifier,
            List<Flag> flags) {}

    /** A traffic flag. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(Flag.InBucket.class), @JsonSubTypes.Type(Flag.InMetric.class)})
    public sealed interface Flag {
        String region();

        /** An object. While it exists, clients go to DR. */
        record InBucket(String region, String bucket, String key) implements Flag {}

        /**
         * A metric. A datapoint of 1 sends clients to DR, and one of 0 sends them home.
         *
         * @param namespace the metric's namespace; each vault has its own, because permissions are per namespace
         * @param metric its name; it has no dimensions
         * @param alarm the alarm that Route 53's health check uses
         */
        record InMetric(String region, String namespace, String metric, String alarm) implements Flag {}
    }

    /**
     * Whether the buckets are in several accounts. Then each account deletes only in its own buckets, and never
     * overwrites anything in another account.
     */
    public boolean apart() {
        return buckets.stream().anyMatch(bucket -> !bucket.account().equals(account));
    }

    /** The buckets in the function's account. */
    public List<Bucket> own() {
        return buckets.stream().filter(bucket -> bucket.account().equals(account)).toList();
    }

    /** The buckets that the function may read: all in home's account, otherwise only the account's own. */
    public List<Bucket> seen() {
        return buckets.getFirst().account().equals(account) ? buckets : own();
    }

    /** The slots in which this vault is probed. */
    public Slots slots() {
        return new Slots(slot);
    }

    /** Whether the CDK app made one of the vault's clusters. */
    public boolean made() {
        return home.made().isPresent() || dr.flatMap(Cluster::made).isPresent();
    }

    /** Whether vault-dr initialises home's cluster, whose stacks then make the secrets of the logins. */
    public boolean initialises() {
        return home.made().isPresent() && activeActive.filter(ActiveActive::adopted).isEmpty();
    }

    /** The sides that it has, home first. */
    public List<Side> sides() {
        return activeActive.isPresent() ? Side.ACTIVE_ACTIVE : dr.isPresent() ? Side.WITH_STANDBY : List.of(Side.HOME);
    }

    /** The cluster on {@code side}. Fails if there is none. */
    public Cluster cluster(Side side) {
        return switch (side) {
            case HOME -> home;
            case DR -> dr.orElseThrow();
            case SECOND -> activeActive.orElseThrow().second();
            case THIRD -> activeActive.orElseThrow().third();
        };
    }
}
