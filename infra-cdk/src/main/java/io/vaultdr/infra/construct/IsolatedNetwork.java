package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.iam.Permission;

import software.amazon.awscdk.services.ec2.CfnSubnet;
import software.amazon.awscdk.services.ec2.FlowLogDestination;
import software.amazon.awscdk.services.ec2.FlowLogOptions;
import software.amazon.awscdk.services.ec2.FlowLogTrafficType;
import software.amazon.awscdk.services.ec2.GatewayVpcEndpointAwsService;
import software.amazon.awscdk.services.ec2.GatewayVpcEndpointOptions;
import software.amazon.awscdk.services.ec2.ISubnet;
import software.amazon.awscdk.services.ec2.InterfaceVpcEndpointAwsService;
import software.amazon.awscdk.services.ec2.InterfaceVpcEndpointOptions;
import software.amazon.awscdk.services.ec2.IpAddresses;
import software.amazon.awscdk.services.ec2.Peer;
import software.amazon.awscdk.services.ec2.Port;
import software.amazon.awscdk.services.ec2.SecurityGroup;
import software.amazon.awscdk.services.ec2.SubnetConfiguration;
import software.amazon.awscdk.services.ec2.SubnetType;
import software.amazon.awscdk.services.ec2.Vpc;
import software.amazon.awscdk.services.ec2.VpcEndpoint;
import software.amazon.awscdk.services.iam.AnyPrincipal;
import software.amazon.awscdk.services.iam.IRole;
import software.amazon.awscdk.services.iam.PolicyStatement;
import software.amazon.awscdk.services.logs.LogGroup;
import software.constructs.Construct;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A network without a way out, for restored copies of a server: a copy that reaches a database would revoke the leases
 * of the original there. Its endpoints let callers of this account do exactly what they are permitted, and nothing
 * else. Refused connections are logged. It has one zone only: a proof may wait, and each endpoint is paid by the zone.
 *
 * @see <a href="https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html">Functions in a VPC</a>
 */
public final class IsolatedNetwork extends Construct {
    /** Its addresses, which nothing outside sees. */
    public static final String RANGE = "10.0.0.0/24";

    /** The services that have gateway endpoints, which cost nothing. */
    private static final List<String> FREE = List.of("dynamodb", "s3");

    private final Vpc vpc;

    /**
     * Makes the network.
     *
     * @param purpose the end of its name
     * @param callers what functions and servers in it may do; each service gets an endpoint
     */
    public IsolatedNetwork(Construct scope, String id, Names names, String region, String purpose,
            List<Permission> callers) {
        super(scope, id);
        String refused = names.of(purpose + "-refused");
        vpc = Vpc.Builder.create(this, "Vpc")
                .vpcName(names.of(purpose))
                .ipAddresses(IpAddresses.cidr(RANGE))
                .availabilityZones(List.of(zone(region)))
                .subnetConfiguration(List.of(SubnetConfiguration.builder()
                        .name("Isolated")
                        .subnetType(SubnetType.PRIVATE_ISOLATED)
                        .cidrMask(25)
                        .build()))
                .natGateways(0)
                .restrictDefaultSecurityGroup(false)
                .build();
        for (ISubnet subnet : vpc.getIsolatedSubnets()) {
            if (subnet.getNode().getDefaultChild() instanceof CfnSubnet plain) {
                plain.setAvailabilityZone(null);
                plain.setAvailabilityZoneId(zone(region));
            }
        }
        LogGroup log = VaultDrStack.log(this, "/vault-dr/" + refused);
        Permission write = Permission.onPattern(names.arn("logs", region, "log-group:/vault-dr/" + refused + ":*"),
                "Each interface writes a stream of its own", "logs:CreateLogStream", "logs:PutLogEvents",
                "logs:DescribeLogStreams");
        IRole role = Roles.role(this, "LogRole", refused + "-" + region, "vpc-flow-logs.amazonaws.com", List.of(write))
                .withoutPolicyUpdates();
        vpc.addFlowLog("Refused",
                FlowLogOptions.builder()
                        .trafficType(FlowLogTrafficType.REJECT)
                        .destination(FlowLogDestination.toCloudWatchLogs(log, role))
                        .build());
        endpoints(names, callers);
    }

    /** Makes an endpoint for each service that is called. Logs and metrics of functions leave by Lambda itself. */
    private void endpoints(Names names, List<Permission> callers) {
        SecurityGroup inside = SecurityGroup.Builder.create(this, "Inside")
                .description("Endpoints, for whoever stands in this network")
                .vpc(vpc)
                .allowAllOutbound(false)
                .build();
        inside.addIngressRule(Peer.ipv4(RANGE), Port.tcp(443), "from inside");
        for (String id : List.of("DynamoDb", "S3", "AutoScaling", "Ec2", "Kms", "SecretsManager", "Ssm",
                "SsmMessages")) {
            String service = id.toLowerCase(Locale.ROOT);
            List<Permission> calls = callers.stream()
                    .filter(it -> it.services().contains(service))
                    .map(it -> it.of(service))
                    .distinct()
                    .toList();
            if (calls.isEmpty()) {
                continue;
            }
            VpcEndpoint endpoint = FREE.contains(service)
                    ? vpc.addGatewayEndpoint(id,
                            GatewayVpcEndpointOptions.builder()
                                    .service(new GatewayVpcEndpointAwsService(service))
                                    .build())
                    : vpc.addInterfaceEndpoint(id,
                            InterfaceVpcEndpointOptions.builder()
                                    .service(new InterfaceVpcEndpointAwsService(service))
                                    .open(false)
                                    .securityGroups(List.of(inside))
                                    .build());
            calls.forEach(it -> endpoint.addToPolicy(PolicyStatement.Builder.create()
                    .principals(List.of(new AnyPrincipal()))
                    .actions(it.actions())
                    .resources(it.resources())
                    .conditions(Map.of("StringEquals", Map.of("aws:PrincipalAccount", names.account())))
                    .build()));
        }
    }

    /**
     * The id of the first zone of {@code region}, such as {@code euw1-az1}. An id means the same zone in each account.
     * A name such as {@code eu-west-1a} doesn't, and may mean one in which Lambda has no subnets.
     *
     * @see <a href="https://docs.aws.amazon.com/global-infrastructure/latest/regions/az-ids.html">Zones' ids</a>
     */
    public static String zone(String region) {
        return region.replace("north", "n")
                .replace("south", "s")
                .replace("east", "e")
                .replace("west", "w")
                .replace("central", "c")
                .replace("gov", "g")
                .replace("-", "") + "-az1";
    }

    public Vpc vpc() {
        return vpc;
    }
}
