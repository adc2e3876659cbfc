package io.vaultdr.rehearsal;

import io.vaultdr.failover.EvidenceLog;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts what was recorded into the report's timeline. */
final class Timeline {
    private static final int INTERVALS = 120;

    private Timeline() {}

    /** A lane shows {@code text} from this moment on; nothing if it is empty. {@code kind} decides the colour. */
    record Change(Instant at, String text, String kind) {}

    /** The states of one lane. Each lasts until the next change. */
    static List<Report.Span> spans(String name, List<Change> lane, Instant start, Instant end) {
        List<Report.Span> spans = new ArrayList<>();
        for (int i = 0; i < lane.size(); i++) {
            Change change = lane.get(i);
            Instant to = i + 1 < lane.size() ? lane.get(i + 1).at : end;
            if (!change.text.isEmpty() && to.isAfter(start)) {
                spans.add(new Report.Span(name, change.text, change.at, to, change.kind).since(start));
            }
        }
        return spans;
    }

    /** What each region saw of home, slot by slot. */
    static List<Report.Span> evidence(EvidenceLog evidence, Slots slots, Instant start, Instant end) {
        List<Report.Span> spans = new ArrayList<>();
        new TreeMap<>(evidence.between(slots.at(start), slots.at(end))).forEach((region, seen) -> seen
                .forEach(it -> spans.add(new Report.Span("seen from " + region, it.evidence().name(),
                        slots.start(it.slot()), slots.end(it.slot()), it.evidence().name()).since(start))));
        return spans;
    }

    /** The side that DNS sent clients to. */
    static List<Report.Span> dns(Resolver dns, Instant start, Instant end) {
        List<Change> turns = Stream
                .concat(Stream.of(new Resolver.Turn(start, Side.HOME, "weights 100/0")), dns.turns().stream())
                .map(turn -> new Change(turn.at(), turn.side() + " (" + turn.why() + ")", turn.side().toString()))
                .toList();
        return spans("DNS answers", turns, start, end);
    }

    /** How the writes of each interval ended. */
    static List<Report.Interval> writes(List<Clients.Attempt> attempts, Instant start, Instant end) {
        long length = Math.max(1, Duration.between(start, end).toMillis() / INTERVALS);
        Map<Long, List<Clients.Attempt>> intervals = attempts.stream()
                .filter(it -> !it.end().isBefore(start) && !it.end().isAfter(end))
                .collect(Collectors.groupingBy(it -> Duration.between(start, it.end()).toMillis() / length,
                        TreeMap::new, Collectors.toList()));
        return intervals.entrySet()
                .stream()
                .map(it -> new Report.Interval(start.plusMillis(it.getKey() * length),
                        count(it.getValue(), write -> write.succeeded() && write.side() != Side.DR),
                        count(it.getValue(), write -> write.succeeded() && write.side() == Side.DR),
                        count(it.getValue(), write -> !write.succeeded())))
                .toList();
    }

    private static int count(List<Clients.Attempt> attempts, Predicate<Clients.Attempt> which) {
        return (int) attempts.stream().filter(which).count();
    }
}
