package io.vaultdr.rehearsal;

import io.vaultdr.infra.config.Names;
import io.vaultdr.rehearsal.Timeline.Change;
import io.vaultdr.rehearsal.aws.SimulatedAws;

import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.HealthCheck;
import software.amazon.awssdk.services.route53.model.HealthCheckConfig;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** The DNS records, the health check and the flags that the templates made, for {@link Resolver}. */
final class Route53Records implements Resolver.Zone {
    /** How many places check a flag. Route 53 has more, so that the model is rather too slow than too fast. */
    private static final int CHECKERS = 8;

    private static final Duration PROPAGATION = Duration.ofSeconds(60);
    private static final List<String> FLAGS = List.of(VaultConfig.DR, VaultConfig.WITNESS);

    private final SimulatedAws aws;
    private final Route53Client route53;
    private final String zoneId;
    private final Resolver.Model model;

    /** Lane of the timeline → its values, each from the time when it was first seen. */
    private final Map<String, List<Change>> changes = new ConcurrentSkipListMap<>();

    Route53Records(SimulatedAws aws, double pace) {
        this.aws = aws;
        this.route53 = aws.clients().route53();
        this.zoneId = route53.listHostedZones().hostedZones().getFirst().id();
        HealthCheckConfig check = route53.listHealthChecks()
                .healthChecks()
                .stream()
                .map(HealthCheck::healthCheckConfig)
                .filter(it -> it.requestInterval() != null)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the templates have no health check of a flag"));
        this.model = new Resolver.Model(Duration.ofSeconds(check.requestInterval()), check.failureThreshold(), CHECKERS,
                Duration.ofSeconds(records().getFirst().ttl()), PROPAGATION).times(pace);
    }

    /** With the settings of the health check and the record. */
    Resolver.Model model() {
        return model;
    }

    /** The two weighted records, home's first. */
    private List<ResourceRecordSet> records() {
        return route53.listResourceRecordSets(it -> it.hostedZoneId(zoneId))
                .resourceRecordSets()
                .stream()
                .filter(it -> it.name().startsWith(VaultConfig.RECORD) && it.setIdentifier() != null)
                .sorted(Comparator.comparing(ResourceRecordSet::setIdentifier).reversed())
                .toList();
    }

    @Override
    public Resolver.Weights weights() {
        List<ResourceRecordSet> records = records();
        var now = new Resolver.Weights(Math.toIntExact(records.getFirst().weight()),
                Math.toIntExact(records.getLast().weight()));
        note("weights home/DR", now.home() + "/" + now.dr());
        return now;
    }

    @Override
    public int flags() {
        return FLAGS.size();
    }

    @Override
    public boolean isSet(int flag) {
        String region = FLAGS.get(flag);
        boolean set = aws.isPublic(region, VaultConfig.name("flag-" + VaultConfig.ACCOUNT + "-" + region),
                Names.FLAG_KEY);
        note("flag " + region, set ? "the flag is set" : "");
        return set;
    }

    /** Whether the flags of the regions that aren't lost are set. */
    Map<String, Boolean> flagsPerRegion() {
        Map<String, Boolean> flags = new TreeMap<>();
        IntStream.range(0, FLAGS.size())
                .filter(i -> !aws.isLost(FLAGS.get(i)))
                .forEach(i -> flags.put(FLAGS.get(i), isSet(i)));
        return flags;
    }

    private void note(String lane, String value) {
        List<Change> values = changes.computeIfAbsent(lane, _ -> new CopyOnWriteArrayList<>());
        if (values.isEmpty() || !values.getLast().text().equals(value)) {
            values.add(new Change(Instant.now(), value, value.endsWith("/0") ? "home" : "dr"));
        }
    }

    /** Weights and flags for the timeline. */
    List<Report.Span> spans(Instant start, Instant end) {
        List<Report.Span> spans = new ArrayList<>();
        changes.forEach((lane, values) -> spans.addAll(Timeline.spans(lane, values, start, end)));
        return spans;
    }

    /** What isn't real about DNS and other services. */
    List<Report.Model> models() {
        String guide = "Amazon Route 53 Developer Guide, ";
        return List.of(
                new Report.Model("health checkers",
                        CHECKERS + " places, each every " + Report.text(model.interval()) + "; "
                                + model.failureThreshold() + " equal answers in a row; unhealthy at 18 % or less",
                        guide + "\"How Amazon Route 53 determines whether a health check is healthy\"; interval and"
                                + " threshold from the template; the requests to the flag are real"),
                new Report.Model("how long a client keeps the DNS answer", Report.text(model.timeToLive()),
                        "the TTL of the record in the template"),
                new Report.Model("a client's time-out of one attempt", Report.text(Clients.PATIENCE),
                        "the rehearsal's own; your clients have theirs"),
                new Report.Model("until changed weights reach all name servers", Report.text(model.propagation()),
                        guide + "ChangeResourceRecordSets: usually within 60 s"),
                new Report.Model("restoring an archive from a Glacier class", "0 s",
                        "moto; S3 takes up to 12 hours from DEEP_ARCHIVE: \"Restoring an archived object\", Amazon S3"
                                + " User Guide"),
                new Report.Model("the KMS key of both regions", ServerSeals.described(), "the servers' own seal"));
    }
}
