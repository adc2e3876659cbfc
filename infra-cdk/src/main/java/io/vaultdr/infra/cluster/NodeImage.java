package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Artifact;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.LocalFiles;
import io.vaultdr.infra.construct.Roles;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import software.amazon.awscdk.Stack;
import software.amazon.awscdk.services.ec2.ISecurityGroup;
import software.amazon.awscdk.services.ec2.IVpc;
import software.amazon.awscdk.services.ec2.Peer;
import software.amazon.awscdk.services.ec2.Port;
import software.amazon.awscdk.services.ec2.SecurityGroup;
import software.amazon.awscdk.services.iam.CfnInstanceProfile;
import software.amazon.awscdk.services.imagebuilder.CfnComponent;
import software.amazon.awscdk.services.imagebuilder.CfnDistributionConfiguration;
import software.amazon.awscdk.services.imagebuilder.CfnImagePipeline;
import software.amazon.awscdk.services.imagebuilder.CfnImageRecipe;
import software.amazon.awscdk.services.imagebuilder.CfnInfrastructureConfiguration;
import software.amazon.awscdk.services.s3.assets.Asset;
import software.constructs.Construct;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A pipeline that builds the image of nodes: Amazon Linux 2023 with the server, its unit, the agents and the boot
 * script. Each region with nodes gets an encrypted copy, and the copy's id in an SSM parameter, which the launch
 * templates read. The build fails if a program has another hash than configured, or if a test machine that starts from
 * the image isn't as it should be.
 *
 * <p>
 * Image Builder can't change a component, only add a version. The version is a checksum of the content, so that every
 * change makes a new one, and nothing else does.
 *
 * @see <a href="https://docs.aws.amazon.com/imagebuilder/latest/userguide/cr-upd-ami-distribution-settings.html">SSM
 * parameters that Image Builder writes</a>
 */
final class NodeImage extends Construct {
    /** AWS keeps the id of the newest release there, in every region. */
    private static final String PARENT = "ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-arm64";

    /** Makes the folder first, since S3Download doesn't. */
    private static final String BUILD = """
            name: vault-dr build
            description: Installs the server, its unit, the agents and the boot script
            schemaVersion: 1.0
            phases:
              - name: build
                steps:
                  - name: Folder
                    action: ExecuteBash
                    timeoutSeconds: 1800
                    onFailure: Abort
                    inputs: { commands: [mkdir -p /var/tmp/vault-dr/plugins] }
                  - name: Fetch
                    action: S3Download
                    timeoutSeconds: 1800
                    onFailure: Abort
                    inputs:
            @DOWNLOADS@
                  - name: Install
                    action: ExecuteBash
                    timeoutSeconds: 1800
                    onFailure: Abort
                    inputs:
                      commands:
                        - set -eu
                        - cd /var/tmp/vault-dr
                        - python3 -m zipfile -e files.zip files
                        - sh files/install.sh @PROGRAMS@
                        - rm -rf /var/tmp/vault-dr
            """;
    private static final String TEST = """
            name: vault-dr test
            description: Checks a machine that was started from the image
            schemaVersion: 1.0
            phases:
              - name: test
                steps:
                  - name: Verify
                    action: ExecuteBash
                    timeoutSeconds: 1800
                    onFailure: Abort
                    inputs: { commands: [sh /usr/local/lib/vault-dr/verify.sh] }
            """;

    /**
     * What an image is made of, and where.
     *
     * @param name the name of the pipeline and all its parts
     * @param region where the image is built, and the bucket of its programs is
     * @param regions where nodes start from it
     * @param programs the bucket of programs that are configured without one
     */
    record Props(Names names, String name, String region, List<String> regions, String programs, ImageContent content,
            IVpc vpc, String subnet) {}

    NodeImage(Construct scope, String id, Props props) {
        super(scope, id);
        Asset files = LocalFiles.asDirectory(props.content().files(),
                directory -> Asset.Builder.create(this, "Files").path(directory).build());
        CfnComponent build = component("Build", props.name() + "-build", building(props, files));
        CfnComponent test = component("Test", props.name() + "-test", TEST);
        String log = "/aws/imagebuilder/" + props.name();
        VaultDrStack.log(this, log);
        CfnImagePipeline.Builder.create(this, "Pipeline")
                .name(props.name())
                .description("Makes the image of " + props.names().vault() + "'s nodes")
                .imageRecipeArn(recipe(props.name(), build, test).getRef())
                .infrastructureConfigurationArn(machine(props, files, List.of(build, test), log).getRef())
                .distributionConfigurationArn(distribution(props).getRef())
                // It needs more permissions, and fails if the account already takes inventory of all instances.
                .enhancedImageMetadataEnabled(false)
                .imageTestsConfiguration(CfnImagePipeline.ImageTestsConfigurationProperty.builder()
                        .imageTestsEnabled(true)
                        .timeoutMinutes(60)
                        .build())
                // A new image each month brings the updates of the system.
                .schedule(CfnImagePipeline.ScheduleProperty.builder()
                        .scheduleExpression("cron(0 3 1 * ? *)")
                        .pipelineExecutionStartCondition("EXPRESSION_MATCH_ONLY")
                        .build())
                .build();
    }

    private CfnComponent component(String id, String name, String data) {
        return CfnComponent.Builder.create(this, id)
                .name(name)
                .version(version(data))
                .platform("Linux")
                .supportedOsVersions(List.of("Amazon Linux 2023"))
                .data(data)
                .build();
    }

    private static String building(Props props, Asset files) {
        ImageContent content = props.content();
        StringBuilder downloads = new StringBuilder(
                download(files.getS3BucketName(), files.getS3ObjectKey(), "files.zip"));
        downloads.append(download(bucket(props, content.server()), content.server().key(), "server"));
        StringBuilder programs = new StringBuilder(content.server().sha256());
        content.plugins().forEach((file, plugin) -> {
            downloads.append(download(bucket(props, plugin), plugin.key(), "plugins/" + file));
            programs.append(' ').append(file).append(':').append(plugin.sha256());
        });
        return BUILD.replace("@DOWNLOADS@\n", downloads).replace("@PROGRAMS@", programs);
    }

    private static String download(String bucket, String key, String file) {
        return "          - { source: \"s3://%s/%s\", destination: /var/tmp/vault-dr/%s }%n".formatted(bucket, key,
                file);
    }

    private static String bucket(Props props, Artifact artifact) {
        return artifact.bucket().orElse(props.programs());
    }

    private CfnImageRecipe recipe(String name, CfnComponent build, CfnComponent test) {
        String content = PARENT + build.getVersion() + test.getVersion();
        return CfnImageRecipe.Builder.create(this, "Recipe")
                .name(name)
                .version(version(content))
                .parentImage(PARENT)
                .components(List.of(component(build), component(test)))
                .blockDeviceMappings(List.of(CfnImageRecipe.InstanceBlockDeviceMappingProperty.builder()
                        .deviceName("/dev/xvda")
                        .ebs(CfnImageRecipe.EbsInstanceBlockDeviceSpecificationProperty.builder()
                                .encrypted(true)
                                .deleteOnTermination(true)
                                .volumeType("gp3")
                                .volumeSize(8)
                                .build())
                        .build()))
                .build();
    }

    private static CfnImageRecipe.ComponentConfigurationProperty component(CfnComponent component) {
        return CfnImageRecipe.ComponentConfigurationProperty.builder().componentArn(component.getRef()).build();
    }

    private CfnInfrastructureConfiguration machine(Props props, Asset files, List<CfnComponent> components,
            String log) {
        List<String> objects = new ArrayList<>();
        objects.add("arn:aws:s3:::" + files.getS3BucketName() + "/" + files.getS3ObjectKey());
        Stream.concat(Stream.of(props.content().server()), props.content().plugins().values().stream())
                .forEach(program -> objects.add("arn:aws:s3:::" + bucket(props, program) + "/" + program.key()));
        String name = props.name() + "-build-" + props.region();
        CfnInstanceProfile profile = Roles.instanceProfile(this, name, permissions(props, components, objects, log));
        CfnInfrastructureConfiguration machine = CfnInfrastructureConfiguration.Builder.create(this, "Machine")
                .name(props.name())
                .instanceTypes(List.of("t4g.small", "m7g.large"))
                .instanceProfileName(name)
                .subnetId(props.subnet())
                .securityGroupIds(List.of(outwards(props).getSecurityGroupId()))
                .instanceMetadataOptions(CfnInfrastructureConfiguration.InstanceMetadataOptionsProperty.builder()
                        .httpTokens("required")
                        .httpPutResponseHopLimit(1)
                        .build())
                .terminateInstanceOnFailure(true)
                .build();
        machine.getNode().addDependency(profile);
        return machine;
    }

    /**
     * Lets the build machine read the steps, files and programs of the image, write its log, and be managed by Systems
     * Manager. It can read no secret, no parameter and no snapshot.
     *
     * @see <a href="https://docs.aws.amazon.com/imagebuilder/latest/userguide/security-iam-awsmanpol.html">AWS's own
     * policy, which allows more</a>
     */
    private static List<Permission> permissions(Props props, List<CfnComponent> components, List<String> objects,
            String log) {
        List<Permission> all = new ArrayList<>();
        for (CfnComponent component : components) {
            all.add(Permission.onPattern(
                    props.names().arn("imagebuilder", props.region(), "component/" + component.getName() + "/*"),
                    "Each change of a step makes a new version of it", "imagebuilder:GetComponent"));
        }
        all.add(new Permission(List.of("s3:GetObject"), objects, Map.of(), Optional.empty()));
        all.add(Permission.onPattern("arn:aws:s3:::ec2imagebuilder*",
                "AWS keeps the program that runs the steps in buckets of its own", "s3:GetObject"));
        all.add(Permission.onPattern(props.names().arn("logs", props.region(), "log-group:" + log + ":*"),
                "Each build writes a log stream of its own", "logs:CreateLogStream", "logs:PutLogEvents"));
        all.add(Permissions.managedInstance());
        return all;
    }

    private ISecurityGroup outwards(Props props) {
        SecurityGroup group = SecurityGroup.Builder.create(this, "Outwards")
                .vpc(props.vpc())
                .description("Lets a build machine reach AWS and the packages of its system")
                .allowAllOutbound(false)
                .build();
        group.addEgressRule(Peer.anyIpv4(), Port.tcp(443), "AWS and the packages of Amazon Linux");
        return group;
    }

    private CfnDistributionConfiguration distribution(Props props) {
        return CfnDistributionConfiguration.Builder.create(this, "Distribution")
                .name(props.name())
                .distributions(props.regions().stream().map(region -> distribution(props, region)).toList())
                .build();
    }

    private CfnDistributionConfiguration.DistributionProperty distribution(Props props, String region) {
        Map<String, Object> image = new LinkedHashMap<>();
        image.put("Name", props.name() + " {{ imagebuilder:buildDate }}");
        image.put("AmiTags",
                new TreeMap<>(Map.of("vault-dr-server", props.content().version(), "vault-dr", props.name())));
        return CfnDistributionConfiguration.DistributionProperty.builder()
                .region(region)
                .amiDistributionConfiguration(image)
                .ssmParameterConfigurations(
                        List.of(CfnDistributionConfiguration.SsmParameterConfigurationProperty.builder()
                                .parameterName(props.names().image())
                                // Launch templates accept no other type.
                                .dataType("aws:ec2:image")
                                .build()))
                .build();
    }

    /** A version 1.0.n, where n is a checksum of the content. */
    private String version(String content) {
        CRC32 checksum = new CRC32();
        checksum.update(String.valueOf(Stack.of(this).resolve(content)).getBytes(StandardCharsets.UTF_8));
        return "1.0." + (checksum.getValue() & 0x1fff_ffff);
    }
}
