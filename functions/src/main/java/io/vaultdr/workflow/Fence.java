package io.vaultdr.workflow;

import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.model.Failure;
import io.vaultdr.model.StepName;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.promotion.NodeCommands.Result;
import io.vaultdr.promotion.NodeCommands.Run;
import io.vaultdr.promotion.QuarantineMark;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.LeaderFinder;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps clients from using home: stops its servers, and leaves a quarantine mark that keeps them stopped when home's
 * region comes back. It then checks that home doesn't serve any more.
 *
 * <p>
 * Servers that don't answer can't be stopped. That is recorded and the failover continues, because clients have no
 * server at all until it ends.
 *
 * @param group home's group, which must not replace the stopped instances
 */
public record Fence(VaultSettings vault, NodeCommands commands, List<QuarantineMark> marks, LeaderFinder leaders,
        Optional<Capacity> group) implements Step {
    /** In the step's result: what was done to home. */
    public static final String HOME = "home";

    private static final String FENCED = "cut";

    /** Delivery takes up to 30 s; the rest is for stopping. */
    private static final Duration STOP = Duration.ofSeconds(45);

    private static final Duration LOOK = Duration.ofSeconds(3);

    @Override
    public StepName name() {
        return StepName.FENCE;
    }

    /** If the step is repeated, it tries again what failed before. */
    @Override
    public boolean settled(StepRecord finished) {
        return "yes".equals(finished.result().get(FENCED));
    }

    @Override
    public Map<String, String> perform(Work work) {
        if (work.dryRun()) {
            return Map.of(FENCED, "dry run", HOME, seen());
        }
        List<Supplier<List<String>>> measures = new ArrayList<>();
        measures.add(this::stop);
        marks.forEach(mark -> measures.add(() -> mark(mark, work)));
        group.ifPresent(it -> measures.add(() -> suspend(it)));
        List<List<String>> missed = Parallel.each(measures, Supplier::get);
        List<String> problems = missed.stream().flatMap(List::stream).toList();
        if (!problems.isEmpty()) {
            work.change(incident -> incident.withFindings(problems));
        }
        if (problems.isEmpty() && "no".equals(work.remembered().get(FENCED))) {
            work.addFinding("Home is fenced now. What failed before has worked.");
        }
        long marked = missed.subList(1, 1 + marks.size()).stream().filter(List::isEmpty).count();
        return Map.of(FENCED, problems.isEmpty() ? "yes" : "no", HOME,
                (missed.getFirst().isEmpty() ? "servers stopped" : "servers not stopped")
                        + (marks.isEmpty() ? "" : ", quarantine marks written: " + marked + " of " + marks.size()));
    }

    /** Stops home's servers. Returns what went wrong. */
    private List<String> stop() {
        VaultSettings.Cluster home = vault.home();
        String document = vault.failover().orElseThrow().stopDocument();
        List<Run> runs;
        try {
            runs = commands.run(home, document, STOP);
        } catch (Failure e) {
            return List.of("Couldn't fence home: " + e.getMessage()
                    + " Its servers may still serve clients that can reach them, and they come back with their region."
                    + " Stop them before clients reach them again.");
        }
        List<String> problems = new ArrayList<>();
        if (runs.isEmpty()) {
            problems.add("Couldn't fence home: Systems Manager knows no instance in " + home.region() + " with the tag "
                    + home.instanceTag().map(t -> t.key() + "=" + t.value()).orElse("(none configured)") + ".");
        }
        runs.stream()
                .filter(run -> run.result() != Result.SUCCEEDED)
                .map(run -> "Couldn't fence home's instance " + run.instance() + ": " + run.detail()
                        + ". Its server may still run: stop it.")
                .forEach(problems::add);
        if (leaders.find(home, LOOK) instanceof LeaderFinder.Finding.Active active) {
            problems.add(
                    "Home still serves: " + active.node().address() + " is active. Stop it, or block its clients.");
        }
        return problems;
    }

    /** The group could replace an instance whose server is stopped, and its data would be lost. */
    private static List<String> suspend(Capacity group) {
        try {
            group.suspendTermination();
            return List.of();
        } catch (Failure e) {
            return List.of("Home's group may replace the instances that were stopped: " + e.getMessage());
        }
    }

    private static List<String> mark(QuarantineMark mark, Work work) {
        try {
            mark.put(work.incident());
            return List.of();
        } catch (Failure e) {
            return List.of("Could not write the quarantine mark in " + mark.place() + ": " + e.getMessage());
        }
    }

    private String seen() {
        return switch (leaders.find(vault.home(), LOOK)) {
            case LeaderFinder.Finding.Active active -> "active at " + active.node().address();
            case LeaderFinder.Finding.NoneActive none -> none.silent() ? "silent" : "none active";
        };
    }
}
