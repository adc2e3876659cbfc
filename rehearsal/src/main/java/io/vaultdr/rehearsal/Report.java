package io.vaultdr.rehearsal;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.vaultdr.drill.ReportPage;
import io.vaultdr.model.Loss;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.runtime.Json;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What happened in a rehearsal. It is stored as {@code report.json}, and the page {@code report.html} shows the same.
 *
 * @param result the result in one sentence
 * @param what what happened to the vault
 * @param expected how it should have ended
 * @param differences what was not as expected, a sentence each
 * @param compressed whether slots were shorter than ten seconds
 * @param eventAt when the event of the scenario happened; times are counted from it
 * @param outcome how the incident ended, {@code NONE} without one
 * @param gates the gates that applied; the first one decided
 * @param fenceFailure why home couldn't be fenced
 * @param detectionMillis from the event to the incident
 * @param steps the steps of the failover
 * @param rtoMillis from the event to the first write that the DR side acknowledged
 * @param overheadMillis {@code rtoMillis} without the window, the modelled delays and the server's own restore
 * @param lostWrites absent when the writes couldn't be looked for
 * @param readers what the clients saw that read
 * @param experienced what each application of the vault experienced
 * @param spans states in the timeline
 * @param writes the writes in the timeline, in short intervals
 * @param console everything that was printed
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record Report(String result, String scenario, String what, String expected, boolean asExpected,
        List<String> differences, String strategy, String server, double windowSeconds, boolean compressed,
        Instant start, Instant end, Optional<Instant> eventAt, String outcome, String diagnosis, List<String> gates,
        String verdict, Optional<String> fenceFailure, Optional<Long> detectionMillis,
        @JsonProperty("stages") List<Step> steps, Optional<Long> rtoMillis, Optional<Long> overheadMillis,
        int acknowledgedWrites, OptionalInt lostWrites, Optional<Loss> predictedLoss, long unavailableMillis,
        long longestGapMillis, int errors, Readers readers, @JsonUnwrapped Pauses pauses,
        List<SimulatedAws.NotApplied> notApplied, List<String> callsNotGranted, List<String> changedByFast,
        List<Model> modelled, List<String> findings, Map<String, String> experienced, List<Page> pages,
        List<Mark> marks, List<Span> spans, List<Interval> writes, List<String> console) {
    /**
     * A step of the failover.
     *
     * @param basis {@code measured} or {@code modelled}
     */
    record Step(String name, Instant startedAt, long millis, String basis, String note) {}

    /** What the clients saw that read. */
    record Readers(int count, int reads, int errors, long longestGapMillis) {}

    record Mark(Instant at, String text) {}

    /** A state in the timeline, in the lane of that name; {@code kind} decides the colour. */
    record Span(String lane, String text, Instant from, Instant to, String kind) {
        /** The same span, cut off before {@code start}. */
        Span since(Instant start) {
            return from.isBefore(start) ? new Span(lane, text, start, to, kind) : this;
        }
    }

    /** The writes that ended in one interval: acknowledged by home, by the DR side, and failed. */
    record Interval(Instant at, int home, int dr, int failed) {}

    /** Something that isn't real. */
    public record Model(String name, String value, String source) {}

    /** A message to people. */
    record Page(Instant at, String subject, String message) {}

    /** Writes {@code report.json} and {@code report.html}. */
    void write(Path directory) throws IOException {
        Files.createDirectories(directory);
        byte[] json = Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
        Files.write(directory.resolve("report.json"), json);
        Files.write(directory.resolve("report.html"), ReportPage.of(json));
    }

    /** Prints a summary that begins with the result. */
    void print(Console out) {
        out.print(Tone.PLAIN, "");
        out.print(asExpected ? Tone.GOOD : Tone.BAD, result);
        out.print(asExpected ? Tone.GOOD : Tone.BAD, (asExpected ? "AS EXPECTED: " : "NOT AS EXPECTED: ") + expected);
        differences.forEach(it -> out.print(Tone.BAD, "  - " + it));
        for (Step step : steps) {
            out.print(Tone.PLAIN,
                    String.format(Locale.ROOT, "  %+8.1f s  %-16s %12s  %-8s  %s",
                            Duration.between(eventAt.orElse(start), step.startedAt).toMillis() / 1000.0, step.name,
                            text(Duration.ofMillis(step.millis)), step.basis, step.note));
        }
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("decision", diagnosis + ", " + verdict
                + (gates.isEmpty() ? "" : ", gates " + String.join(", ", gates)) + "; outcome " + outcome);
        fenceFailure.ifPresent(it -> lines.put("fence", it));
        rtoMillis.ifPresent(it -> lines.put("RTO", text(Duration.ofMillis(it)) + " to the first write on the DR side"
                + overheadMillis.map(own -> ", " + text(Duration.ofMillis(own)) + " of it by vault-dr").orElse("")));
        lines.put("writes",
                acknowledgedWrites + " acknowledged, " + errors + " failed, longest pause "
                        + text(Duration.ofMillis(longestGapMillis))
                        + predictedLoss.map(it -> "; predicted loss: the last " + text(it.time())).orElse(""));
        lines.put("reads", readers.reads + ", " + readers.errors + " failed, longest pause "
                + text(Duration.ofMillis(readers.longestGapMillis)));
        pauses.regions()
                .forEach((region, pause) -> lines.put(region,
                        "reads paused " + text(Duration.ofMillis(pause.readPauseMillis())) + ", writes "
                                + text(Duration.ofMillis(pause.writePauseMillis()))));
        lines.putAll(experienced);
        lines.forEach((name, line) -> out.print(Tone.PLAIN, String.format(Locale.ROOT, "%-10s %s", name + ":", line)));
        findings.stream()
                .filter(it -> !fenceFailure.equals(Optional.of(it)))
                .forEach(it -> out.print(Tone.PLAIN, "finding:   " + it));
        if (compressed) {
            out.print(Tone.ACT, "--fast:    the window was " + text(Duration.ofMillis((long) (windowSeconds * 1000)))
                    + " instead of 2 min");
        }
    }

    /**
     * The result in one sentence.
     *
     * @param recovery from the event to the first write on the DR side
     */
    static String result(Optional<Duration> recovery, Clients.Seen writers, Clients.Writes writes) {
        Duration gap = writers.longestGap();
        String service = recovery.map(it -> "Clients could write again after " + text(it))
                .orElse(gap.compareTo(Duration.ofSeconds(3)) > 0
                        ? "Clients couldn't write for " + text(gap)
                        : "Clients could write all the time");
        return result(service, writes);
    }

    /** The same for clients that use their own region. */
    static String result(Pauses pauses, Clients.Writes writes) {
        return result("Reads paused for " + text(Duration.ofMillis(pauses.readPauseMillis())) + " and writes for "
                + text(Duration.ofMillis(pauses.writePauseMillis())), writes);
    }

    private static String result(String service, Clients.Writes writes) {
        int lost = writes.lost().orElse(0);
        return service + "; " + (writes.lost().isEmpty() ? "no side serves, so lost writes can't be counted."
                : lost == 0 ? "no write was lost."
                : lost + " of " + writes.acknowledged() + (lost == 1 ? " writes was lost." : " writes were lost."));
    }

    /** A time as people read it: {@code 0.35 s}, {@code 12.7 s} or {@code 2 min 16 s}. */
    public static String text(Duration time) {
        double seconds = time.toMillis() / 1000.0;
        long rounded = Math.round(seconds);
        return rounded >= 60
                ? rounded / 60 + " min" + (rounded % 60 == 0 ? "" : " " + rounded % 60 + " s")
                : String.format(Locale.ROOT, Math.abs(seconds) < 10 ? "%.2f s" : "%.1f s", seconds);
    }
}
