package io.vaultdr.infra.stack;

import io.vaultdr.infra.cluster.MadeClusters;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.construct.CdkDurations;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.construct.Widgets;
import io.vaultdr.infra.function.FunctionSpec;
import io.vaultdr.infra.function.Functions;

import software.amazon.awscdk.services.cloudwatch.Dashboard;
import software.amazon.awscdk.services.cloudwatch.IMetric;
import software.amazon.awscdk.services.cloudwatch.IWidget;
import software.amazon.awscdk.services.cloudwatch.Metric;
import software.amazon.awscdk.services.cloudwatch.PeriodOverride;
import software.constructs.Construct;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A vault's dashboard. From top to bottom it shows whether the vault serves and from where, what follows from that,
 * what could be restored, the nodes, their load, and this project's functions. Each part names its runbooks.
 *
 * <p>
 * It is in the region of the second bucket if there is one, so that it works without home. It shows metrics of all
 * regions. No other stack needs it, so it can be deleted and made again at any time.
 */
public final class WatchStack extends VaultStack {
    private final List<List<IWidget>> rows = new ArrayList<>();

    public WatchStack(Synthesis synthesis, Vault vault) {
        super(synthesis, vault, "watch", vault.backupRegions().getLast(),
                "What people on call look at of " + vault.id());
        if (vault.probed()) {
            serving();
            verdicts();
        }
        vault.activeActive().ifPresent(_ -> regions());
        snapshots();
        rows.addAll(MadeClusters.widgets(vault));
        functions();
        Dashboard.Builder.create(new Construct(this, "Vault"), "Dashboard")
                // The names of dashboards are unique in an account, over all regions.
                .dashboardName(names.of(getRegion()))
                .defaultInterval(CdkDurations.of(Duration.ofHours(3)))
                .periodOverride(PeriodOverride.INHERIT)
                .widgets(rows)
                .build();
    }

    private void serving() {
        String region = vault.drCluster().region();
        rows.add(Widgets.text("Is it serving, and from where is it seen?",
                "Each line is a region that probes the vault every ten seconds. 1: a node leads and answers. 0: none"
                        + " does. If one line is at 0, its path is broken, see [unreached]. If all are at 0, see [down]"
                        + " or [all-sealed]. If a line ends, that region doesn't probe, see [unclear]."));
        rows.add(List.of(Widgets.graph("Reached, by region", region,
                vault.vantages()
                        .stream()
                        .map(vantage -> Widgets.labelled(
                                own("ServingReached", Map.of("Vantage", vantage), "Minimum", region), vantage))
                        .toList())));
    }

    private void regions() {
        rows.add(Widgets.text("Does every region reach a leader?",
                "Both graphs are at 0 when all is well. See [no-quorum] for the first one, and [region-majority] for"
                        + " the second."));
        rows.add(List.of(byRegion("No leader answers", "NoQuorum"),
                byRegion("Regions whose loss would stop the cluster", "CriticalRegions")));
    }

    private IWidget byRegion(String title, String metric) {
        return Widgets.graph(title, getRegion(), vault.bucketRegions()
                .stream()
                .map(region -> Widgets.labelled(own(metric, Map.of(), "Maximum", region), "seen from " + region))
                .toList());
    }

    private void verdicts() {
        String region = vault.drCluster().region();
        rows.add(Widgets.text("What follows from it?",
                "The verdict of each minute. HOLD is normal. PAGE and ASK need you, see [approve-or-reject]. A running"
                        + " execution is an incident: `./vault-dr status " + names.vault()
                        + "` shows its step. If it fails, see [failover-failed]."));
        rows.add(List.of(Widgets.scaled("Verdicts", region,
                Stream.of("HOLD", "PAGE", "ASK", "FAIL_OVER")
                        .map(verdict -> Widgets
                                .labelled(own("VerdictReached", Map.of("Verdict", verdict), "Sum", region), verdict))
                        .toList()),
                Widgets.scaled("Executions of the failover, dry runs included", region,
                        Stream.of("ExecutionsStarted", "ExecutionsSucceeded", "ExecutionsFailed")
                                .map(name -> Metrics
                                        .builder("AWS/States", name,
                                                Map.of("StateMachineArn", names.stateMachineArn(region)), "Sum", 5)
                                        .region(region)
                                        .build())
                                .toList())));
    }

    private void snapshots() {
        rows.add(Widgets.text("What could be restored?",
                "A snapshot counts once it is proven. Both ages rise, and fall with each snapshot. If one only rises,"
                        + " see [snapshot-too-old] or [proof-too-old]. If home is lost, what was written since the"
                        + " snapshot is lost too."));
        List<IWidget> ages = new ArrayList<>();
        for (String region : vault.bucketRegions().stream().filter(names::owns).toList()) {
            IMetric newest = Widgets.labelled(own("SnapshotAgeSeconds", Map.of(), "Maximum", region), "newest");
            String title = "Ages in " + region + ", seconds";
            ages.add(vault.proving()
                    .filter(_ -> region.equals(vault.proofRegion()))
                    .map(prove -> Widgets.scaled(title, region,
                            List.of(newest,
                                    Widgets.labelled(own("ProvenAgeSeconds", Map.of(), "Maximum", region),
                                            "newest proven")),
                            Widgets.limit("too old", prove.maxAge().toSeconds())))
                    .orElseGet(() -> Widgets.scaled(title, region, List.of(newest))));
        }
        rows.add(ages);
    }

    private void functions() {
        rows.add(Widgets.text("This project's own functions",
                "For errors see [function-errors], for throttles [function-throttles]. If a function should run and has"
                        + " no line, see [function-silent]."));
        Map<String, List<FunctionSpec>> all = Functions.of(vault)
                .stream()
                .filter(it -> it.copyAccount().isEmpty())
                .sorted(Comparator.comparing(FunctionSpec::name))
                .collect(Collectors.groupingBy(FunctionSpec::region, TreeMap::new, Collectors.toList()));
        all.forEach((region, functions) -> rows
                .add(List.of(Widgets.graph("Errors in " + region, region, lambda(functions, "Errors", "Sum")),
                        Widgets.graph("Throttles in " + region, region, lambda(functions, "Throttles", "Sum")),
                        Widgets.graph("Longest run in " + region + ", milliseconds", region,
                                lambda(functions, "Duration", "Maximum")))));
    }

    private static List<IMetric> lambda(List<FunctionSpec> functions, String metric, String statistic) {
        return functions.stream()
                .<IMetric>map(
                        it -> Metrics.builder("AWS/Lambda", metric, Map.of("FunctionName", it.name()), statistic, 5)
                                .region(it.region())
                                .label(it.purpose())
                                .build())
                .toList();
    }

    private Metric own(String metric, Map<String, String> more, String statistic, String region) {
        Map<String, String> dimensions = new TreeMap<>(more);
        dimensions.put("Vault", names.vault().value());
        return Metrics.builder("VaultDr", metric, dimensions, statistic, 1).region(region).build();
    }
}
