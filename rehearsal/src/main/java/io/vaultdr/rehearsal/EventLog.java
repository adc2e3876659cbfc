package io.vaultdr.rehearsal;

import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.Timeline.Change;
import io.vaultdr.rehearsal.aws.AwsEvent;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Keeps what happens in the simulated AWS, and prints what people want to see at once. */
public final class EventLog {
    /**
     * When so many functions time out within a minute, the machine is too slow. Each would be started again, and make
     * the machine even slower.
     */
    private static final int TOO_MANY = 6;

    private static final String UNREACHED = "-unreached-";

    private final Console console;
    private final Runnable giveUp;
    private final Queue<AwsEvent> events = new ConcurrentLinkedQueue<>();

    /**
     * Prints on {@code console}.
     *
     * @param giveUp ends the rehearsal when the machine is too slow
     */
    public EventLog(Console console, Runnable giveUp) {
        this.console = console;
        this.giveUp = giveUp;
    }

    /** Keeps an event; called from many threads. */
    void add(AwsEvent event) {
        events.add(event);
        switch (event) {
            case AwsEvent.AlarmChanged it when it.alarm().contains(UNREACHED) ->
                console.say(it.to().equals("ALARM") ? Tone.BAD : Tone.GOOD,
                        "alarm " + it.alarm() + ": " + it.from() + " → " + it.to());
            case AwsEvent.ExecutionChanged it ->
                console.say(Tone.ACT, "execution " + it.execution() + ": " + it.status());
            case AwsEvent.StateEntered it -> console.say(Tone.ACT, "  " + it.execution() + " → " + it.state());
            case AwsEvent.CommandRun it -> console.say(it.exitCode() == 0 ? Tone.ACT : Tone.BAD,
                    "  " + it.document() + " on " + it.instance() + ": exit code " + it.exitCode());
            case AwsEvent.CapacityChanged it ->
                console.say(Tone.ACT, "  group " + it.group() + ": " + it.desired() + " instances wanted");
            case AwsEvent.InstanceChanged it ->
                console.say(Tone.SOFT, "  " + it.instance() + " in " + it.zone() + ": " + it.state());
            case AwsEvent.TargetChanged it -> console.say(it.healthy() ? Tone.SOFT : Tone.BAD, "  balancer "
                    + it.loadBalancer() + ": " + it.target() + (it.healthy() ? " is" : " isn't") + " healthy");
            case AwsEvent.RefreshChanged it ->
                console.say(Tone.ACT, "instance refresh of " + it.group() + ": " + it.status());
            case AwsEvent.Paged it when isPage(it) -> console.say(Tone.ACT, "page: " + it.subject());
            case AwsEvent.CallDenied it ->
                console.say(Tone.BAD, it.function() + " may not " + it.action() + " on " + it.resource());
            case AwsEvent.Logged it when it.level().equals("ERROR") -> console.say(Tone.BAD,
                    it.function() + ": " + (it.line().length() > 400 ? it.line().substring(0, 400) + " …" : it.line()));
            case AwsEvent.FunctionEnded it when it.error().isPresent() -> {
                console.say(Tone.BAD, it.function() + " in " + it.region() + " failed: " + it.error().get());
                if (timedOut(it) && timedOutSince(it.at().minusSeconds(60)) == TOO_MANY) {
                    console.say(Tone.BAD, "this machine is too busy for the rehearsal: " + TOO_MANY
                            + " functions timed out within a minute. End other programs and play again");
                    giveUp.run();
                }
            }
            default -> {}
        }
    }

    /** An alarm whose first datapoint is good also publishes a message, which is no page. */
    private static boolean isPage(AwsEvent.Paged paged) {
        return !paged.subject().startsWith("OK: ");
    }

    private static boolean timedOut(AwsEvent.FunctionEnded ended) {
        return ended.error().equals(Optional.of("Sandbox.Timedout"));
    }

    private long timedOutSince(Instant start) {
        return all(AwsEvent.FunctionEnded.class).filter(it -> timedOut(it) && it.at().isAfter(start)).count();
    }

    private <T extends AwsEvent> Stream<T> all(Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    List<Report.Page> pages() {
        return all(AwsEvent.Paged.class).filter(EventLog::isPage)
                .map(it -> new Report.Page(it.at(), it.subject(), it.message()))
                .toList();
    }

    /** How many executions worked for an incident; dry runs don't count. */
    int executions() {
        return (int) all(AwsEvent.ExecutionChanged.class).map(AwsEvent.ExecutionChanged::execution)
                .filter(name -> name.matches(VaultConfig.VAULT + "-\\d+"))
                .distinct()
                .count();
    }

    /** The alarms of failed health checks, and the instances that changed, for the timeline. */
    List<Report.Span> spans(Instant start, Instant end) {
        Map<String, List<Change>> lanes = new LinkedHashMap<>();
        all(AwsEvent.AlarmChanged.class).filter(it -> it.alarm().contains(UNREACHED))
                .forEach(it -> lanes
                        .computeIfAbsent("alarm " + it.alarm().replaceFirst(".*" + UNREACHED, ""),
                                _ -> new ArrayList<>())
                        .add(new Change(it.at(), it.to().equals("ALARM") ? "ALARM" : "", "alarm")));
        all(AwsEvent.InstanceChanged.class).forEach(it -> lanes
                .computeIfAbsent(it.instance().substring(0, 8) + " " + it.zone(), _ -> new ArrayList<>())
                .add(new Change(it.at(), it.state().equals("Terminated") ? "" : it.state(), switch (it.state()) {
                    case "InService" -> "home";
                    case "Pending:Wait" -> "modelled";
                    default -> "alarm";
                })));
        // A lane with the same state all the time says nothing.
        return lanes.entrySet()
                .stream()
                .map(lane -> Timeline.spans(lane.getKey(), lane.getValue(), start, end))
                .filter(lane -> lane.size() > 1
                        || lane.stream().anyMatch(it -> it.from().isAfter(start) || it.to().isBefore(end)))
                .flatMap(List::stream)
                .toList();
    }
}
