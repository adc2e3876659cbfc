package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.aws.Call.Need;
import io.vaultdr.rehearsal.aws.EventRules.ObjectEvent;
import io.vaultdr.rehearsal.aws.Gateway.Message;
import io.vaultdr.rehearsal.aws.TemplateApplier.Applied;
import io.vaultdr.testing.Moto;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An AWS account on one machine. It is made from the synthesised templates: moto holds the state, functions run in JVMs
 * of their own, schedules fire, alarms are evaluated, groups launch machines, and regions can be lost.
 */
public final class SimulatedAws implements AutoCloseable {
    /**
     * What the simulation needs.
     *
     * @param root the project's folder, which holds the Python environment of moto
     * @param scratch a fresh folder for logs and temporary files; a file {@code hosts-REGION} in it is the hosts file
     * of the functions there
     * @param slot the length of a slot; where it isn't ten seconds, the templates are changed
     * @param events hears what happens, from many threads; it must be quick
     */
    public record Setup(Path root, Path scratch, Duration slot, ProcessStarter processes, Consumer<AwsEvent> events) {}

    /** A resource, or a part of one, that doesn't exist here, and why. */
    public record NotApplied(String stack, String logicalId, String type, String why) {}

    /** How an invocation ended; {@code payload} is the answer or the error's JSON. */
    public record Result(String payload, Optional<String> error) {}

    /** What is there once the templates are applied. */
    private record Deployed(Applied all, Groups groups, Map<String, LoadBalancer> loadBalancers) {}

    /** An address of Route 53's published ranges of health checkers. */
    private static final String CHECKER = "54.183.255.130";

    private static final Duration GROUPS_TICK = Duration.ofMillis(200);

    private final Setup setup;
    private final Gateway gateway = new Gateway(new Account());
    private final Moto.Server moto;
    private final SdkClients aws;
    private final Metrics metrics = new Metrics();
    private final FunctionCode code;
    private final LambdaHost host;
    private final FastMode fastMode;
    private final Executions executions;
    private final LoopbackNetwork network = LoopbackNetwork.take();
    private final RegionNetwork regions = new RegionNetwork();
    private final Set<String> lost = ConcurrentHashMap.newKeySet();
    private final Set<String> denied = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile @Nullable Deployed deployed;
    private volatile int alarmCopies = 1;
    private volatile boolean closed;

    /** Starts moto and the gateway. Nothing is in them yet. */
    public SimulatedAws(Setup setup) {
        this.setup = setup;
        fastMode = new FastMode(setup.slot);
        moto = Moto.server(setup.scratch, gateway.port());
        gateway.moto(moto.endpoint());
        aws = new SdkClients(moto.endpoint(), "rehearsal");
        executions = new Executions(aws, metrics, setup.events, threads);
        code = new FunctionCode(setup.root.resolve(".vault-dr/functions"), setup.processes);
        host = new LambdaHost(new LambdaHost.Setup(setup.scratch, code, gateway.endpoint(), this::hostsFile,
                this::startFunction, this::logged, this::happened, this::failed, this::isLost, fastMode.pace()));
    }

    /**
     * Where Raft runs over the network between regions, functions give way: a dozen JVMs that start would cause
     * elections.
     */
    private Process startFunction(ProcessBuilder builder) throws IOException {
        return setup.processes.start(regions.isOn()
                ? builder.command(Stream.concat(Stream.of("nice"), builder.command().stream()).toList())
                : builder);
    }

    private Path hostsFile(String region) {
        Path own = setup.scratch.resolve("hosts-" + region);
        try {
            return Files.exists(own) ? own : Files.writeString(own, "127.0.0.1 localhost\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a public hosted zone, which users bring; returns its id. */
    public String createHostedZone(String name) {
        // The configuration expects an id as AWS gives it, which begins with Z. moto's do so only sometimes.
        for (int attempt = 0; attempt < 1000; attempt++) {
            String reference = name + "-" + attempt;
            String id = aws.route53()
                    .createHostedZone(z -> z.name(name).callerReference(reference))
                    .hostedZone()
                    .id()
                    .replaceFirst("^/hostedzone/", "");
            if (id.startsWith("Z")) {
                return id;
            }
            aws.route53().deleteHostedZone(z -> z.id(id));
        }
        throw new IllegalStateException("moto made a thousand zones, and no id begins with Z");
    }

    /**
     * Makes what the synthesised app in {@code assembly} describes.
     *
     * @param parameters the values of the templates' parameters
     * @param machines what groups launch
     */
    public void apply(Path assembly, Map<String, String> parameters, Machines machines) {
        Applied all = new TemplateApplier(aws, fastMode, Template.read(assembly), parameters).apply();
        all.bucketRegions().forEach(gateway::bucket);
        Groups groups = new Groups(machines, network, Clock.systemUTC(), fastMode.pace(), new GroupListener());
        new RunCommand(groups, machines, all.documents(), this::happened).join(gateway);
        gateway.answer("autoscaling", Gateway.ANY, new AutoScaling(groups, this::happened));
        gateway.answer("ec2", Gateway.ANY, new Ec2(groups));
        code.prepare(all.functions().values(), training -> applyWithoutRecords(training, assembly, parameters));
        Map<String, LoadBalancer> loadBalancers = new HashMap<>();
        for (LoadBalancer.Spec spec : all.loadBalancers()) {
            loadBalancers.put(spec.targetGroup(), new LoadBalancer(spec, network.nextBalancer(),
                    instance -> machines.runs(instance.id()), this::happened, regions));
        }
        deployed = new Deployed(all, groups, loadBalancers);
    }

    /** Applies the templates to the AWS of a class training, which has no hosted zone. */
    private void applyWithoutRecords(SdkClients training, Path assembly, Map<String, String> parameters) {
        List<Template> templates = Template.read(assembly);
        for (Template template : templates) {
            template.resources().values().removeIf(it -> it.path("Type").asText().equals("AWS::Route53::RecordSet"));
        }
        new TemplateApplier(training, new FastMode(setup.slot), templates, parameters).apply();
    }

    /**
     * Adds a group of instances that exist already, in three zones. Their machines start at once.
     *
     * @param desired how many instances there are now
     * @param max how many there may be
     * @param tags the tags of the instances
     */
    public void addGroup(String region, String name, int desired, int max, Map<String, String> tags) {
        List<String> zones = Stream.of("a", "b", "c").map(zone -> region + zone).toList();
        deployed().groups.add(new GroupSpec(region, name, 0, max, desired, zones, tags, List.of(), List.of(), false,
                Duration.ZERO, Duration.ZERO, "image"));
    }

    /** From now on groups launch instances and look after them. */
    public void startGroups() {
        Deployed all = deployed();
        all.all.groups().forEach(all.groups::add);
        threads.execute(untilInterrupted(() -> {
            while (!closed) {
                all.groups.tick();
                Thread.sleep(GROUPS_TICK);
            }
        }));
    }

    /** Passes on what happens in groups: to EventBridge, the load balancers and the listener. */
    private final class GroupListener implements Groups.Listener {
        @Override
        public void held(Instance instance, GroupSpec.Hook hook, String token) {
            emit(instance.region(), EventRules.ofHook(instance, hook, token, Instant.now()));
        }

        @Override
        public void changed(Instance instance, String state) {
            happened(new AwsEvent.InstanceChanged(Instant.now(), instance.id(), instance.zone(), state));
        }

        @Override
        public void target(Instance instance, List<String> targetGroups, boolean registered) {
            for (String arn : targetGroups) {
                LoadBalancer balancer = deployed().loadBalancers.get(arn);
                if (balancer != null && registered) {
                    balancer.register(instance);
                } else if (balancer != null) {
                    balancer.deregister(instance);
                }
            }
        }

        @Override
        public void refreshed(String region, String group, String refresh, String what) {
            happened(new AwsEvent.RefreshChanged(group, what));
            emit(region, EventRules.ofRefresh(region, group, refresh, what, Instant.now()));
        }
    }

    /** The names of the load balancers' alias records and the addresses behind them, sorted by name. */
    public Map<String, InetAddress> names() {
        Map<String, InetAddress> names = new TreeMap<>();
        Deployed all = deployed();
        all.all.aliasRecords()
                .forEach((name, dns) -> all.loadBalancers.values()
                        .stream()
                        .filter(it -> dns.endsWith(it.spec().dnsName()))
                        .forEach(it -> names.put(name, it.address())));
        return names;
    }

    /** From now on schedules fire and alarms are evaluated. */
    public void startClock() {
        Applied all = deployed().all;
        Slots slots = new Slots(setup.slot);
        Instant begin = Instant.now();
        Alarms alarms = new Alarms(metrics, all.alarms(), begin);
        threads.execute(untilInterrupted(() -> {
            for (long slot = slots.at(begin) + 1; !closed; slot++) {
                Instant time = slots.start(slot);
                Thread.sleep(Math.max(0, Duration.between(Instant.now(), time).toMillis()));
                fire(time, slot, all.timers());
                alarms.evaluate(time).forEach(this::changed);
            }
        }));
    }

    private void fire(Instant time, long slot, List<TemplateApplier.Timer> timers) {
        boolean minute = time.equals(time.truncatedTo(ChronoUnit.MINUTES));
        for (TemplateApplier.Timer timer : timers) {
            boolean due = timer.schedule().isEveryMinute() ? slot % 6 == 0 : minute && timer.schedule().firesAt(time);
            if (!due || isLost(timer.region())) {
                continue;
            }
            for (TemplateApplier.Target target : timer.targets()) {
                String event = target.input()
                        .orElseGet(() -> EventRules.ofSchedule(timer.region(), timer.arn(),
                                time.truncatedTo(ChronoUnit.SECONDS)));
                if (target.arn().contains(":states:")) {
                    threads.execute(() -> startExecution(timer.region(), target.arn(), event));
                } else {
                    deliver(target.arn(), event, timer.arn());
                }
            }
        }
    }

    private void startExecution(String region, String machine, String input) {
        var started = aws.states(region)
                .startExecution(e -> e.stateMachineArn(machine).name(UUID.randomUUID().toString()).input(input));
        executions.watch(region, started.executionArn());
    }

    private void changed(Alarms.Change change) {
        Alarms.Alarm alarm = change.alarm();
        if (isLost(alarm.region())) {
            return;
        }
        happened(new AwsEvent.AlarmChanged(Instant.now(), alarm.name(), change.from().name(), change.to().name()));
        for (int copy = 0; copy < alarmCopies; copy++) {
            emit(alarm.region(), change.event());
        }
        for (String topic : alarm.actions().getOrDefault(change.to(), List.of())) {
            threads.execute(() -> {
                String subject = change.to() + ": \"" + alarm.name() + "\" in " + alarm.region();
                aws.sns(alarm.region()).publish(p -> p.topicArn(topic).subject(subject).message(change.forTopic()));
                happened(new AwsEvent.Paged(Instant.now(), subject, change.forTopic()));
            });
        }
    }

    /** Hands an event to the targets of the rules that match it. */
    private void emit(String region, String event) {
        for (EventRules.Rule rule : deployed().all.rules()) {
            if (rule.region().equals(region) && !isLost(region) && rule.matches(event)) {
                rule.to().forEach(target -> deliver(target.arn(), target.input().orElse(event), rule.arn()));
            }
        }
    }

    /** Invokes a function for a rule of EventBridge, if the function's policy allows it. */
    private void deliver(String arn, String event, String rule) {
        boolean permitted = deployed().all.permissions()
                .stream()
                .anyMatch(p -> p.function().equals(arn) && p.principal().equals("events.amazonaws.com")
                        && (p.source().isEmpty() || p.source().equals(rule)));
        if (permitted) {
            host.invokeLater(function(arn), qualifier(arn), event);
        } else {
            deny(rule, "lambda:InvokeFunction", arn);
        }
    }

    /** The resources, or parts of them, that don't exist here, and why. */
    public List<NotApplied> notApplied() {
        return deployed().all.notApplied();
    }

    /** What the shorter slot changed in the templates, a sentence each; empty with the real one. */
    public List<String> changedByFast() {
        return fastMode.changes();
    }

    /**
     * Invokes the function of this name in {@code region} and waits.
     *
     * @param qualifier a version or an alias
     */
    public Result invoke(String region, String function, String qualifier, String event) {
        try {
            return host.invoke(function(arn(region, function)), qualifier, event);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + function + " ran", e);
        }
    }

    /** Invokes the function of this name in {@code region} as an event does: returns at once, and repeats a failure. */
    public void invokeLater(String region, String function, String qualifier, String event) {
        host.invokeLater(function(arn(region, function)), qualifier, event);
    }

    private static String arn(String region, String function) {
        return "arn:aws:lambda:" + region + ":" + Moto.ACCOUNT + ":function:" + function;
    }

    /** The version or alias at the end of a function's ARN; empty without one. */
    private static String qualifier(String arn) {
        String[] parts = arn.split(":", -1);
        return parts.length > 7 ? parts[7] : "";
    }

    private FunctionSpec function(String arn) {
        String plain = String.join(":", List.of(arn.split(":", -1)).subList(0, 7));
        FunctionSpec function = deployed().all.functions().get(plain);
        if (function == null) {
            throw new IllegalArgumentException("no function " + plain);
        }
        return function;
    }

    private Deployed deployed() {
        return Objects.requireNonNull(deployed, "nothing is deployed yet: call apply first");
    }

    /** Takes a region away: its functions and machines end, its clocks stop, calls that are signed for it hang. */
    public void loseRegion(String region) {
        regions.cut(region);
        lost.add(region);
        host.killAll(region);
        deployed().groups.lose(region);
    }

    /** Brings a lost region back. Its machines start with the disks that they had. */
    public void restoreRegion(String region) {
        regions.mend(region);
        lost.remove(region);
        deployed().groups.restore(region);
    }

    public RegionNetwork regions() {
        return regions;
    }

    public LoopbackNetwork network() {
        return network;
    }

    public Groups groups() {
        return deployed().groups;
    }

    /** How many targets the load balancers of a region consider healthy. */
    public int healthyTargets(String region) {
        return deployed().loadBalancers.values()
                .stream()
                .filter(it -> it.spec().region().equals(region))
                .mapToInt(it -> it.healthy().size())
                .sum();
    }

    public boolean isLost(String region) {
        return lost.contains(region);
    }

    /** From now on the service answers functions with 503. */
    public void refuse(String service) {
        gateway.refuse(service);
    }

    /** From now on each change of an alarm is delivered this often. */
    public void duplicateAlarms(int copies) {
        alarmCopies = copies;
    }

    /** Kills every JVM of a function, as {@code kill -9} does; returns how many there were. */
    public int kill(String region, String function) {
        return host.kill(function(arn(region, function)));
    }

    /** Clients that see everything, in lost regions too. */
    public SdkClients clients() {
        return aws;
    }

    /** Where AWS calls go that may fail with a region. */
    public URI endpoint() {
        return gateway.endpoint();
    }

    /** The calls that roles don't grant, each once. */
    public List<String> callsNotGranted() {
        return denied.stream().sorted().toList();
    }

    /** Whether Route 53's health checkers can read an object. They sign nothing: the bucket's policy decides. */
    public boolean isPublic(String region, String bucket, String key) {
        Policy policy = deployed().all.bucketPolicies().get(bucket);
        Map<String, List<String>> context = Map.of("aws:SourceIp", List.of(CHECKER), "aws:SecureTransport",
                List.of("true"), "s3:TlsVersion", List.of("1.3"));
        if (isLost(region) || policy == null
                || !policy.grantsEveryone("s3:GetObject", "arn:aws:s3:::" + bucket + "/" + key, context)) {
            return false;
        }
        try {
            aws.s3(region).headObject(h -> h.bucket(bucket).key(key));
            return true;
        } catch (NoSuchKeyException e) {
            return false;
        }
    }

    /**
     * Applies the lifecycle rules of a bucket that move tagged objects at once, which S3 does within days.
     *
     * @return the keys of the objects that were moved to another storage class
     */
    public List<String> moveTagged(String region, String bucket) {
        JsonNode rules = deployed().all.lifecycles().get(bucket);
        if (rules == null) {
            throw new IllegalArgumentException(bucket + ": no template gives it lifecycle rules");
        }
        return BucketLifecycle.move(aws.s3(region), bucket, rules);
    }

    private final class Account implements Gateway.Account {
        @Override
        public Message invoke(Call call, String name, String qualifier, boolean event, String payload) {
            String arn = name.startsWith("arn:") ? name : arn(call.region(), name);
            String by = qualifier.isEmpty() ? qualifier(arn) : qualifier;
            String id = UUID.randomUUID().toString();
            try {
                if (call.function().isEmpty() && !machineMayInvoke(call, arn)) {
                    deny("states", "lambda:InvokeFunction", arn);
                    return Gateway.failure(call, 403, "AccessDeniedException", "not authorized: " + arn);
                }
                FunctionSpec function = function(arn);
                if (event) {
                    host.invokeLater(function, by, payload);
                    return new Message(202, Map.of("x-amzn-RequestId", id), "");
                }
                Result answer = host.invoke(function, by, payload);
                Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json",
                        "x-amzn-RequestId", id, "X-Amz-Executed-Version", function.resolve(by).orElse("")));
                answer.error().ifPresent(_ -> headers.put("X-Amz-Function-Error", "Unhandled"));
                return new Message(200, headers, answer.payload());
            } catch (Refused e) {
                return e.answer(call);
            } catch (IllegalArgumentException e) {
                return Gateway.failure(call, 404, "ResourceNotFoundException", String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Gateway.failure(call, 503, "ServiceException", "the rehearsal is ending");
            }
        }

        /** moto signs the calls of all state machines with one key, so any machine of the region may be the caller. */
        private boolean machineMayInvoke(Call call, String arn) {
            return !call.caller().equals("ak") || deployed().all.machineRoles()
                    .entrySet()
                    .stream()
                    .anyMatch(role -> role.getKey().startsWith(call.region() + "/")
                            && role.getValue().grants("lambda:InvokeFunction", arn, Map.of()));
        }

        @Override
        public boolean isCutOff(Call call) {
            return isLost(call.region()) || (!call.function().isEmpty()
                    && regions.separates(call.caller().replaceAll(".*@|#.*", ""), call.region()));
        }

        @Override
        public boolean grants(Call call, Need need) {
            Policy role = deployed().all.roles().get(call.caller().replaceFirst("#.*", ""));
            if (role == null) {
                throw new IllegalStateException("no role of " + call.caller());
            }
            Map<String, List<String>> context = new HashMap<>(need.context());
            context.put("aws:RequestedRegion", List.of(call.region()));
            context.put("aws:SecureTransport", List.of("true"));
            return granted(call, role, new Need(need.action(), need.resource(), context))
                    && keyGranted(call, need, role);
        }

        private boolean granted(Call call, Policy role, Need need) {
            boolean granted = role.grants(need.action(), need.resource(), need.context());
            if (!granted) {
                deny(call.function(), need.action(), need.resource());
            }
            return granted;
        }

        /** S3 asks KMS for an encrypted object in the caller's name. */
        private boolean keyGranted(Call call, Need need, Policy role) {
            String bucket = need.resource().replaceFirst("^arn:aws:s3:::", "").replaceFirst("/.*", "");
            TemplateApplier.Key key = deployed().all.bucketKeys().get(bucket);
            String action = switch (need.action()) {
                case "s3:PutObject" -> "kms:GenerateDataKey";
                case "s3:GetObject", "s3:GetObjectVersion" -> "kms:Decrypt";
                default -> "";
            };
            if (key == null || action.isEmpty()) {
                return true;
            }
            Map<String, List<String>> context = Map.of("kms:ViaService",
                    List.of("s3." + call.region() + ".amazonaws.com"), "kms:EncryptionContext:aws:s3:arn",
                    List.of("arn:aws:s3:::" + bucket), "kms:ResourceAliases", List.copyOf(key.aliases()));
            return granted(call, role, new Need(action, key.arn(), context));
        }

        @Override
        public void answered(Call call, String request, String answer) {
            switch (call.service() + ":" + call.operation()) {
                case "monitoring:PutMetricData" ->
                    Metrics.ofForm(call.region(), Gateway.query(request), Instant.now()).forEach(metrics::add);
                case "sns:Publish" -> {
                    Map<String, String> form = Gateway.query(request);
                    happened(new AwsEvent.Paged(Instant.now(), form.getOrDefault("Subject", ""),
                            form.getOrDefault("Message", "")));
                }
                case "states:StartExecution" ->
                    executions.watch(call.region(), Trees.parse(answer).path("executionArn").asText());
                default -> {}
            }
        }

        @Override
        public void changed(String path, ObjectEvent what) {
            String[] parts = path.split("/", 3);
            Deployed all = deployed;
            if (all != null && parts.length == 3 && all.all.bucketsWithEvents().contains(parts[1])) {
                String region = Objects.requireNonNull(all.all.bucketRegions().get(parts[1]));
                emit(region, EventRules.ofObject(region, parts[1], parts[2], what, Instant.now()));
            }
        }
    }

    private void deny(String caller, String action, String resource) {
        denied.add(caller + " may not " + action + " on " + resource);
        happened(new AwsEvent.CallDenied(caller, action, resource));
    }

    /** An event that failed for good goes to a queue, whose length is a metric. */
    private void failed(FunctionSpec function) {
        function.onFailure()
                .filter(arn -> arn.contains(":sqs:"))
                .map(arn -> arn.substring(arn.lastIndexOf(':') + 1))
                .ifPresent(queue -> metrics.add(function.region(), "AWS/SQS", "ApproximateNumberOfMessagesVisible",
                        Map.of("QueueName", queue), 1));
    }

    private void logged(FunctionSpec function, String line) {
        Metrics.ofLine(function.region(), line).forEach(metrics::add);
        for (String level : List.of("WARN", "ERROR")) {
            if (line.startsWith("{") && line.contains("\"" + level + "\"")) {
                happened(new AwsEvent.Logged(function.name(), level, line));
            }
        }
    }

    private void happened(AwsEvent event) {
        if (event instanceof AwsEvent.FunctionEnded ended) {
            Map<String, String> function = Map.of("FunctionName", ended.function());
            metrics.add(ended.region(), "AWS/Lambda", "Invocations", function, 1);
            metrics.add(ended.region(), "AWS/Lambda", "Errors", function, ended.error().isPresent() ? 1 : 0);
        }
        setup.events.accept(event);
    }

    @Override
    public void close() {
        closed = true;
        threads.shutdownNow();
        if (deployed != null) {
            deployed().loadBalancers.values().forEach(LoadBalancer::close);
        }
        regions.close();
        network.release();
        host.close();
        gateway.close();
        aws.close();
        moto.close();
    }
}
