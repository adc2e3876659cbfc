package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.text;
import static io.vaultdr.rehearsal.aws.Trees.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.rehearsal.aws.SimulatedAws.NotApplied;
import io.vaultdr.testing.Moto;

import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.kms.model.KeyMetadata;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.HealthCheckConfig;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionByDefault;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes what the templates describe. Tables, buckets, topics and the like are made in moto; functions, roles, alarms,
 * schedules and documents become records for the classes that simulate them. A resource is made before the resources
 * that refer to it. Resources that aren't made are listed with the reason; ignored properties aren't listed.
 */
final class TemplateApplier {
    /** A rule that fires by the clock. */
    record Timer(String region, String arn, Schedule schedule, List<Target> targets) {}

    /** Where a rule's event goes; {@code input} replaces the event. */
    record Target(String arn, Optional<String> input) {}

    /** A service may invoke a function, for the rule or alarm {@code source}. */
    record Permission(String function, String principal, String source) {}

    /** A key that encrypts buckets. */
    record Key(String arn, Set<String> aliases) {}

    /** What was made. */
    record Applied(Map<String, FunctionSpec> functions, Map<String, Policy> roles, Map<String, Policy> machineRoles,
            List<Alarms.Alarm> alarms, List<Timer> timers, List<EventRules.Rule> rules, Set<String> bucketsWithEvents,
            List<Permission> permissions, Map<String, JsonNode> documents, Map<String, String> bucketRegions,
            Map<String, Policy> bucketPolicies, Map<String, Key> bucketKeys, Map<String, JsonNode> lifecycles,
            List<GroupSpec> groups, List<LoadBalancer.Spec> loadBalancers, Map<String, String> aliasRecords,
            List<NotApplied> notApplied) {}

    /** What {@code Ref} and {@code Fn::GetAtt} return for a resource. */
    record Physical(String ref, Map<String, String> attributes) {}

    /** A resource that was made, with its resolved properties. */
    record Resource(String type, String name, JsonNode properties, Physical physical) {
        static List<Resource> all(Collection<Resource> resources, String type) {
            return resources.stream().filter(it -> it.type.equals(type)).toList();
        }

        String attribute(String attribute) {
            String value = physical.attributes.get(attribute);
            if (value == null) {
                throw new IllegalArgumentException(
                        type + " " + name + ": its attribute " + attribute + " isn't known here");
            }
            return value;
        }
    }

    /** Fills the SDK's builders, whose properties have CloudFormation's names. */
    private static final ObjectMapper SDK = JsonMapper.builder()
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
            .build();

    private final SdkClients aws;
    private final FastMode fastMode;
    private final List<Template> templates;
    private final Map<String, String> parameters;
    private final Applied applied = new Applied(new LinkedHashMap<>(), new HashMap<>(), new HashMap<>(),
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new HashSet<>(), new ArrayList<>(),
            new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>(), new ArrayList<>(),
            new ArrayList<>(), new HashMap<>(), new ArrayList<>());
    private final Map<String, Key> keys = new HashMap<>();

    TemplateApplier(SdkClients aws, FastMode fastMode, List<Template> templates, Map<String, String> parameters) {
        this.aws = aws;
        this.fastMode = fastMode;
        this.templates = templates;
        this.parameters = parameters;
    }

    /** Makes all of it, once. */
    Applied apply() {
        for (Template template : templates) {
            if (!template.account().equals(Moto.ACCOUNT)) {
                throw new IllegalArgumentException(template.stack() + ": is for account " + template.account()
                        + ", expected " + Moto.ACCOUNT + ", the only one that exists here");
            }
            new Stack(template).apply();
        }
        return applied;
    }

    /** One stack that is being made. */
    private final class Stack implements Template.References {
        private final Template template;
        private final String region;
        private final Map<String, Resource> made = new LinkedHashMap<>();
        private final Set<String> underway = new HashSet<>();

        Stack(Template template) {
            this.template = template;
            region = template.region();
        }

        void apply() {
            template.resources().keySet().forEach(this::resource);
            all("AWS::Lambda::Function").forEach(it -> function(it.name, it.properties));
            all("AWS::Route53::RecordSet").forEach(it -> recordSet(it.properties));
            var cluster = new ClusterResources(template.stack(), region, made.values());
            cluster.groups().forEach((group, role) -> {
                applied.groups.add(group);
                applied.roles.put(group.name() + "@" + region, roleOf(role, "role of " + group.name()));
            });
            applied.loadBalancers.addAll(cluster.loadBalancers());
        }

        private List<Resource> all(String type) {
            return Resource.all(made.values(), type);
        }

        @Override
        public String ref(String logicalId) {
            String given = parameters.get(logicalId);
            return given == null ? resource(logicalId).physical.ref : given;
        }

        @Override
        public String attribute(String logicalId, String attribute) {
            return resource(logicalId).attribute(attribute);
        }

        private Resource resource(String logicalId) {
            Resource known = made.get(logicalId);
            if (known != null) {
                return known;
            }
            ObjectNode resource = template.resources().get(logicalId);
            if (resource == null || !underway.add(logicalId)) {
                throw new IllegalArgumentException(
                        where(logicalId) + (resource == null ? ": no such resource" : ": refers to itself"));
            }
            String type = text(resource, "Type");
            ObjectNode p = (ObjectNode) template.resolve(resource.withObjectProperty("Properties"), this);
            String name = name(logicalId, p);
            fastMode.apply(name + " (" + region + ")", type, p);
            Resource fresh = new Resource(type, name, p, make(logicalId, type, name, p));
            made.put(logicalId, fresh);
            return fresh;
        }

        private String where(String logicalId) {
            return template.stack() + "/" + logicalId;
        }

        private String arn(String service, String rest) {
            return "arn:aws:" + service + ":" + region + ":" + Moto.ACCOUNT + ":" + rest;
        }

        private Physical make(String id, String type, String name, ObjectNode p) {
            return switch (type) {
                // These are read when the whole stack is made.
                case "AWS::Route53::RecordSet", "AWS::Lambda::EventInvokeConfig", "AWS::AutoScaling::AutoScalingGroup",
                        "AWS::ElasticLoadBalancingV2::Listener" ->
                    new Physical(name, Map.of());
                case "AWS::DynamoDB::Table" -> table(id, name, p);
                case "AWS::S3::Bucket" -> bucket(id, name, p);
                case "AWS::S3::BucketPolicy" -> bucketPolicy(id, p);
                case "AWS::SNS::Topic" -> new Physical(aws.sns(region).createTopic(it -> it.name(name)).topicArn(),
                        Map.of("TopicName", name));
                case "AWS::SSM::Parameter" -> {
                    aws.ssm(region).putParameter(it -> it.name(name).type(text(p, "Type")).value(text(p, "Value")));
                    yield new Physical(name, Map.of());
                }
                case "AWS::SSM::Document" -> {
                    applied.documents.put(region + "/" + name, p.path("Content"));
                    yield new Physical(name, Map.of());
                }
                case "AWS::StepFunctions::StateMachine" -> machine(name, p);
                case "AWS::Route53::HealthCheck" -> healthCheck(id, p);
                case "AWS::IAM::Role" -> role(id, name, p);
                case "AWS::Lambda::Function" -> new Physical(name, Map.of("Arn", functionArn(name)));
                case "AWS::Lambda::LayerVersion" -> {
                    Path layer = asset(p.path("Content")).toAbsolutePath();
                    fastMode.apply(text(p, "LayerName"), layer);
                    yield new Physical(layer.toString(), Map.of());
                }
                case "AWS::Lambda::Version" -> new Physical(functionArn(name) + ":1", Map.of("Version", "1"));
                case "AWS::Lambda::Alias" -> new Physical(functionArn(name) + ":" + text(p, "Name"), Map.of());
                case "AWS::Lambda::Permission" -> {
                    applied.permissions
                            .add(new Permission(functionArn(name), text(p, "Principal"), text(p, "SourceArn")));
                    yield new Physical(id, Map.of());
                }
                case "AWS::Events::Rule" -> rule(id, name, p);
                case "AWS::CloudWatch::Alarm" -> alarm(id, name, p);
                case "AWS::SecretsManager::Secret" -> secret(name, p);
                case "AWS::EC2::LaunchTemplate" -> new Physical(name, Map.of("LatestVersionNumber", "1"));
                case "AWS::IAM::InstanceProfile" ->
                    new Physical(name, Map.of("Arn", "arn:aws:iam::" + Moto.ACCOUNT + ":instance-profile/" + name));
                case "AWS::ElasticLoadBalancingV2::LoadBalancer" ->
                    new Physical(arn("elasticloadbalancing", "loadbalancer/net/" + name + "/0"),
                            Map.of("LoadBalancerFullName", "net/" + name + "/0", "DNSName",
                                    name + ".elb." + region + ".amazonaws.com", "CanonicalHostedZoneID",
                                    "Z00000000000NLB"));
                case "AWS::ElasticLoadBalancingV2::TargetGroup" ->
                    new Physical(arn("elasticloadbalancing", "targetgroup/" + name + "/0"),
                            Map.of("TargetGroupFullName", "targetgroup/" + name + "/0"));
                case "AWS::KMS::Key" -> key(id, type, p, p.path("MultiRegion").asBoolean());
                case "AWS::KMS::ReplicaKey" -> key(id, type, p, true);
                case "AWS::KMS::Alias" -> alias(name, p);
                default -> notSimulated(id, type, name);
            };
        }

        private String name(String id, JsonNode p) {
            for (String property : List.of("TableName", "BucketName", "TopicName", "FunctionName", "StateMachineName",
                    "AlarmName", "AliasName", "RoleName", "QueueName", "LogGroupName", "GroupName",
                    "AutoScalingGroupName", "LaunchTemplateName", "InstanceProfileName", "Name")) {
                if (p.path(property).isTextual()) {
                    return p.path(property).asText();
                }
            }
            return template.stack() + "-" + id;
        }

        /** A resource that isn't simulated. Other resources may still refer to it. */
        private Physical notSimulated(String id, String type, String name) {
            Map<String, String> attributes = new HashMap<>();
            String why = switch (type) {
                case "AWS::SQS::Queue", "AWS::SQS::QueuePolicy" -> {
                    attributes.put("Arn", arn("sqs", name));
                    attributes.put("QueueName", name);
                    yield "only the number of failed events is kept, as a metric";
                }
                case "AWS::Logs::LogGroup" -> {
                    attributes.put("Arn", arn("logs", "log-group:" + name + ":*"));
                    yield "logs go to files";
                }
                case "AWS::EC2::SecurityGroup" -> {
                    attributes.put("GroupId", "sg-" + id.toLowerCase(Locale.ROOT));
                    yield "there is no VPC here";
                }
                case "AWS::EC2::FlowLog", "AWS::EC2::RouteTable", "AWS::EC2::Subnet",
                        "AWS::EC2::SubnetRouteTableAssociation", "AWS::EC2::VPC", "AWS::EC2::VPCEndpoint" ->
                    "there is no VPC here";
                case "AWS::SecretsManager::ResourcePolicy" -> "moto ignores the policies of secrets";
                case "AWS::SNS::TopicPolicy" -> "moto ignores the policies of topics";
                case "AWS::CloudWatch::Dashboard" -> "there is no console here";
                case "AWS::SNS::Subscription" -> "pages are in the report, and nobody is called";
                default -> "the rehearsal doesn't know this type";
            };
            notApplied(id, type, why);
            return new Physical(name, attributes);
        }

        private void notApplied(String id, String type, String why) {
            applied.notApplied.add(new NotApplied(template.stack(), id, type, why));
        }

        private Physical table(String id, String name, ObjectNode p) {
            JsonNode keys = p.deepCopy().retain("TableName", "BillingMode", "KeySchema", "AttributeDefinitions");
            aws.dynamoDb(region)
                    .createTable(SDK.convertValue(keys, CreateTableRequest.serializableBuilderClass()).build());
            if (p.has("TimeToLiveSpecification")) {
                String attribute = text(p.path("TimeToLiveSpecification"), "AttributeName");
                aws.dynamoDb(region)
                        .updateTimeToLive(t -> t.tableName(name)
                                .timeToLiveSpecification(s -> s.enabled(true).attributeName(attribute)));
            }
            if (p.has("GlobalSecondaryIndexes") || p.has("LocalSecondaryIndexes")) {
                throw new IllegalArgumentException(where(id) + ": indexes aren't made here");
            }
            return new Physical(name, Map.of("Arn", arn("dynamodb", "table/" + name)));
        }

        private Physical bucket(String id, String name, JsonNode p) {
            S3Client client = aws.s3(region);
            client.createBucket(b -> {
                b.bucket(name).objectLockEnabledForBucket(p.path("ObjectLockEnabled").asBoolean());
                if (!region.equals("us-east-1")) {
                    b.createBucketConfiguration(c -> c.locationConstraint(region));
                }
            });
            if (text(p.path("VersioningConfiguration"), "Status").equals("Enabled")) {
                client.putBucketVersioning(
                        v -> v.bucket(name).versioningConfiguration(c -> c.status(BucketVersioningStatus.ENABLED)));
            }
            JsonNode retention = p.path("ObjectLockConfiguration").path("Rule").path("DefaultRetention");
            if (!retention.isMissingNode()) {
                DefaultRetention lock = SDK.convertValue(retention, DefaultRetention.serializableBuilderClass())
                        .build();
                client.putObjectLockConfiguration(l -> l.bucket(name)
                        .objectLockConfiguration(c -> c.objectLockEnabled(ObjectLockEnabled.ENABLED)
                                .rule(r -> r.defaultRetention(lock))));
            }
            encrypt(client, name, p.path("BucketEncryption"));
            applied.bucketRegions.put(name, region);
            if (p.path("NotificationConfiguration").has("EventBridgeConfiguration")) {
                applied.bucketsWithEvents.add(name);
            }
            if (p.has("LifecycleConfiguration")) {
                applied.lifecycles.put(name, p.path("LifecycleConfiguration").path("Rules"));
                notApplied(id, "AWS::S3::Bucket lifecycle",
                        "objects don't get old here; a scenario moves tagged objects");
            }
            return new Physical(name, Map.of("Arn", "arn:aws:s3:::" + name, "RegionalDomainName",
                    name + ".s3." + region + ".amazonaws.com"));
        }

        private void encrypt(S3Client client, String name, JsonNode encryption) {
            for (JsonNode rule : encryption.path("ServerSideEncryptionConfiguration")) {
                JsonNode by = rule.path("ServerSideEncryptionByDefault");
                String keyId = text(by, "KMSMasterKeyID");
                var byDefault = SDK.convertValue(by, ServerSideEncryptionByDefault.serializableBuilderClass()).build();
                client.putBucketEncryption(e -> e.bucket(name)
                        .serverSideEncryptionConfiguration(c -> c.rules(ServerSideEncryptionRule.builder()
                                .applyServerSideEncryptionByDefault(byDefault)
                                .build())));
                if (!keyId.isEmpty()) {
                    applied.bucketKeys.put(name, keys.getOrDefault(keyId, new Key(keyId, new HashSet<>())));
                }
            }
        }

        private Physical bucketPolicy(String id, JsonNode p) {
            String bucket = text(p, "Bucket");
            applied.bucketPolicies.put(bucket, Policy.of(List.of(p.path("PolicyDocument")), where(id)));
            return new Physical(bucket, Map.of());
        }

        private Physical secret(String name, JsonNode p) {
            if (p.has("GenerateSecretString") || p.has("SecretString")) {
                throw new IllegalArgumentException(name + ": a secret with a value isn't simulated");
            }
            return new Physical(aws.secrets(region).createSecret(it -> it.name(name)).arn(), Map.of());
        }

        private Physical machine(String name, JsonNode p) {
            applied.machineRoles.put(region + "/" + name, roleOf(text(p, "RoleArn"), "machine " + name));
            String arn = aws.states(region)
                    .createStateMachine(
                            m -> m.name(name).definition(text(p, "DefinitionString")).roleArn(text(p, "RoleArn")))
                    .stateMachineArn();
            return new Physical(arn, Map.of("Arn", arn, "Name", name));
        }

        private Physical healthCheck(String id, JsonNode p) {
            var config = SDK.convertValue(p.path("HealthCheckConfig"), HealthCheckConfig.serializableBuilderClass());
            String check = aws.route53()
                    .createHealthCheck(h -> h.callerReference(where(id)).healthCheckConfig(config.build()))
                    .healthCheck()
                    .id();
            return new Physical(check, Map.of("HealthCheckId", check));
        }

        private void recordSet(JsonNode p) {
            if (p.has("Region")) {
                notApplied(text(p, "Name"), "AWS::Route53::RecordSet",
                        "routing by latency isn't simulated; clients use their own region");
                return;
            }
            if (p.has("AliasTarget")) {
                // The name of a load balancer.
                applied.aliasRecords.put(text(p, "Name").replaceFirst("\\.$", ""),
                        text(p.path("AliasTarget"), "DNSName"));
                return;
            }
            ResourceRecordSet.Builder set = ResourceRecordSet.builder()
                    .name(text(p, "Name"))
                    .type(text(p, "Type"))
                    .ttl(p.path("TTL").asLong())
                    .resourceRecords(p.path("ResourceRecords")
                            .valueStream()
                            .map(r -> ResourceRecord.builder().value(r.asText()).build())
                            .toList());
            if (p.has("SetIdentifier")) {
                set.setIdentifier(text(p, "SetIdentifier")).weight(p.path("Weight").asLong());
            }
            if (p.has("HealthCheckId")) {
                set.healthCheckId(text(p, "HealthCheckId"));
            }
            Change change = Change.builder().action(ChangeAction.CREATE).resourceRecordSet(set.build()).build();
            aws.route53()
                    .changeResourceRecordSets(
                            r -> r.hostedZoneId(text(p, "HostedZoneId")).changeBatch(b -> b.changes(change)));
        }

        private Physical role(String id, String name, JsonNode p) {
            if (!p.path("ManagedPolicyArns").isEmpty()) {
                notApplied(id, "AWS::IAM::Role managed policies", "AWS' own policies aren't known here");
            }
            return new Physical(name, Map.of("Arn", "arn:aws:iam::" + Moto.ACCOUNT + ":role/" + name));
        }

        /** Our roles have inline policies only. */
        private Policy roleOf(String nameOrArn, String whose) {
            return Policy.of(all("AWS::IAM::Role").stream()
                    .filter(role -> role.name.equals(nameOrArn.replaceFirst(".*/", "")))
                    .flatMap(role -> role.properties.path("Policies").valueStream())
                    .map(policy -> policy.path("PolicyDocument"))
                    .toList(), whose);
        }

        private Physical alias(String name, JsonNode p) {
            Key key = keys.get(text(p, "TargetKeyId"));
            if (key != null) {
                key.aliases.add(name);
                // A bucket may name its key by the alias.
                keys.put(arn("kms", name), key);
                aws.kms(region).createAlias(r -> r.aliasName(name).targetKeyId(key.arn));
            }
            return new Physical(name, Map.of());
        }

        private Physical key(String id, String type, JsonNode p, boolean multiRegion) {
            if (!multiRegion && !p.has("KeySpec")) {
                notApplied(id, type, "moto doesn't encrypt; permissions on the key are checked");
            }
            KeyMetadata made = aws.kms(region).createKey(r -> {
                r.multiRegion(multiRegion);
                if (p.has("KeySpec")) {
                    r.keySpec(text(p, "KeySpec")).keyUsage(text(p, "KeyUsage"));
                }
            }).keyMetadata();
            Key key = new Key(made.arn(), new HashSet<>());
            keys.put(made.arn(), key);
            keys.put(made.keyId(), key);
            return new Physical(made.keyId(), Map.of("Arn", made.arn(), "KeyId", made.keyId()));
        }

        private String functionArn(String nameOrArn) {
            return nameOrArn.startsWith("arn:") ? nameOrArn : arn("lambda", "function:" + nameOrArn);
        }

        /** The properties of the aliases or settings of a function. */
        private Stream<JsonNode> ofFunction(String type, String function) {
            return all(type).stream().map(Resource::properties).filter(it -> text(it, "FunctionName").equals(function));
        }

        private void function(String name, JsonNode p) {
            Map<String, String> environment = new HashMap<>();
            p.at("/Environment/Variables").forEachEntry((key, value) -> environment.put(key, value.asText()));
            // Lambda unpacks a function's layer there.
            p.path("Layers")
                    .forEach(layer -> environment.replaceAll(
                            (_, value) -> value.startsWith("/opt/") ? layer.asText() + value.substring(4) : value));
            if (text(p.path("LoggingConfig"), "LogFormat").equals("JSON")) {
                environment.put("AWS_LAMBDA_LOG_FORMAT", "JSON");
            }
            JsonNode config = ofFunction("AWS::Lambda::EventInvokeConfig", name).findFirst()
                    .orElse(MissingNode.getInstance());
            Map<String, String> aliases = ofFunction("AWS::Lambda::Alias", name)
                    .collect(Collectors.toMap(it -> text(it, "Name"), it -> text(it, "FunctionVersion")));
            String onFailure = text(config.path("DestinationConfig").path("OnFailure"), "Destination");
            FunctionSpec function = new FunctionSpec(name, region, functionArn(name), asset(p.path("Code")),
                    text(p, "Handler"), p.path("MemorySize").asInt(128), Duration.ofSeconds(p.path("Timeout").asInt(3)),
                    Map.copyOf(environment), "1", aliases,
                    p.has("ReservedConcurrentExecutions")
                            ? OptionalInt.of(p.path("ReservedConcurrentExecutions").asInt())
                            : OptionalInt.empty(),
                    config.path("MaximumRetryAttempts").asInt(2), Optional.of(onFailure).filter(arn -> !arn.isEmpty()));
            applied.functions.put(function.arn(), function);
            applied.roles.put(name + "@" + region, roleOf(text(p, "Role"), name + "'s role in " + region));
        }

        /** A file, or the directory that the CDK's command packs before it deploys. */
        private Path asset(JsonNode code) {
            Path zip = template.assembly().resolve("asset." + text(code, "S3Key").replaceFirst(".*/", ""));
            return Files.exists(zip) ? zip : Path.of(zip.toString().replaceFirst("\\.zip$", ""));
        }

        private Physical rule(String id, String name, JsonNode p) {
            String arn = arn("events", "rule/" + name);
            if (text(p, "State").equals("DISABLED")) {
                notApplied(id, "AWS::Events::Rule", "it is disabled");
                return new Physical(name, Map.of("Arn", arn));
            }
            if (p.has("EventPattern")
                    && Collections.disjoint(texts(p.at("/EventPattern/source")), EventRules.SOURCES)) {
                notApplied(id, "AWS::Events::Rule", "the rehearsal has no such events");
                return new Physical(name, Map.of("Arn", arn));
            }
            List<Target> targets = new ArrayList<>();
            for (JsonNode target : p.path("Targets")) {
                if (target.has("InputTransformer") || target.has("InputPath")) {
                    throw new IllegalArgumentException(where(id) + ": input transformers aren't simulated");
                }
                targets.add(
                        new Target(text(target, "Arn"), Optional.of(text(target, "Input")).filter(i -> !i.isEmpty())));
            }
            if (p.has("EventPattern")) {
                applied.rules.add(new EventRules.Rule(region, arn, p.path("EventPattern").toString(), targets));
            } else {
                applied.timers.add(new Timer(region, arn, Schedule.of(text(p, "ScheduleExpression")), targets));
            }
            return new Physical(name, Map.of("Arn", arn));
        }

        private Physical alarm(String id, String name, JsonNode p) {
            String arn = arn("cloudwatch", "alarm:" + name);
            String namespace = text(p, "Namespace");
            if (p.has("Metrics") || !Metrics.KNOWN.contains(namespace)) {
                notApplied(id, "AWS::CloudWatch::Alarm",
                        p.has("Metrics")
                                ? "metric math isn't simulated"
                                : "nothing here puts metrics into " + namespace);
            } else {
                applied.alarms.add(Alarms.Alarm.of(region, name, arn, p, where(id)));
            }
            return new Physical(name, Map.of("Arn", arn));
        }
    }
}
