package io.vaultdr.rehearsal;

import io.vaultdr.aws.DynamoDbEvidence;
import io.vaultdr.failover.Assessment;
import io.vaultdr.failover.EvidenceLog;
import io.vaultdr.failover.Incident;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.snapshot.Proof;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A vault with a standby: several regions check home, and clients follow one DNS name. */
public final class WarmStandby implements RehearsedStrategy {
    private final RehearsalContext context;
    private final RehearsedVault vault;
    private final Supplier<OptionalInt> drVoters;
    private final Slots slots;
    private final EvidenceLog evidence;
    private final Route53Records records;
    private final Resolver dns;
    private final AtomicLong printed = new AtomicLong();

    /** {@code drVoters} says how many voters the DR side has; empty while it is blank. */
    public WarmStandby(RehearsedVault vault, Supplier<OptionalInt> drVoters) {
        this.context = vault.context;
        this.vault = vault;
        this.drVoters = drVoters;
        this.slots = context.slots();
        evidence = new DynamoDbEvidence(context.aws().clients().dynamoDb(VaultConfig.DR), VaultConfig.name("ledger"),
                VaultConfig.VANTAGES);
        records = new Route53Records(context.aws(), context.pace());
        dns = new Resolver(records.model(), records);
    }

    @Override
    public int clients() {
        return 2;
    }

    @Override
    public Side sideOf(int client) {
        return dns.side();
    }

    @Override
    public void watch(Callable<Proof> proof) throws Exception {
        var warmUp = new WarmUp(context.aws(), slots, evidence, context.console());
        warmUp.start(proof);
        context.aws().startClock();
        warmUp.awaitReady();
    }

    @Override
    public List<Runnable> ticks() {
        return List.of(() -> dns.tick(Instant.now()), () -> vault.eventAt().ifPresent(this::printWindow));
    }

    /** Prints a line for each slot after the event, until the window is over. */
    private void printWindow(Instant event) {
        long first = slots.at(event) + 1;
        // The evidence of a slot comes when the slot is over, or a moment later.
        long newest = slots.at(Instant.now().minusMillis(200)) - 1;
        if (newest < first || newest <= printed.get() || newest >= first + Slots.WINDOW) {
            return;
        }
        printed.set(newest);
        Duration left = Duration.between(Instant.now(), slots.end(first + Slots.WINDOW - 1));
        String seen = evidence.between(newest, newest)
                .entrySet()
                .stream()
                .map(it -> it.getKey() + " " + (it.getValue().isEmpty() ? "–" : it.getValue().getLast().evidence()))
                .sorted()
                .collect(Collectors.joining(", "));
        context.console()
                .say(Tone.SOFT, "window: %2d of %d slots, %s to go   %s".formatted(newest - first + 1, Slots.WINDOW,
                        Report.text(left.isNegative() ? Duration.ZERO : left), seen));
    }

    @Override
    public void awaitClients(Clients clients) throws Exception {
        if (vault.ledger().state().serving() == Side.DR) {
            Instant event = vault.eventAt().orElseThrow();
            vault.awaitThat("clients write on the DR side",
                    () -> dns.side() == Side.DR && clients.firstAcknowledged(Side.DR, event).isPresent());
        }
    }

    @Override
    public Side serving() {
        return vault.ledger().state().serving();
    }

    @Override
    public StrategyReport report(Clients clients, Instant start, Instant end) {
        Optional<Incident> incident = vault.newestIncident();
        Optional<Assessment> assessment = vault.ledger().assessment();
        Optional<Instant> turned = dns.turns()
                .stream()
                .filter(turn -> turn.side() == Side.DR)
                .map(Resolver.Turn::at)
                .findFirst();
        FailoverTimes times = vault.eventAt()
                .flatMap(at -> incident.map(it -> FailoverTimes.of(at, it, turned, clients, slots)))
                .orElse(FailoverTimes.NONE);
        List<Report.Span> spans = Timeline.evidence(evidence, slots, start, end);
        spans.addAll(records.spans(start, end));
        spans.addAll(Timeline.dns(dns, start, end));
        return new StrategyReport("warm-standby", incident.map(it -> it.outcome().name()).orElse("NONE"),
                incident.map(Incident::diagnosis).or(() -> assessment.map(Assessment::diagnosis)).orElse("none"),
                incident.map(Incident::gates).or(() -> assessment.map(Assessment::gates)).orElse(List.of()),
                incident.map(Incident::verdict).or(() -> assessment.map(Assessment::verdict)).orElse("none"),
                new Pauses(clients.read().longestGap().toMillis(), clients.written().longestGap().toMillis(), Map.of(),
                        List.of()),
                new EndState.Failover(serving(), vault.ledger().incidents(10), context.events().executions(),
                        records.weights(), records.flagsPerRegion(), dns.side(), drVoters.get()),
                times, spans, records.models());
    }
}
