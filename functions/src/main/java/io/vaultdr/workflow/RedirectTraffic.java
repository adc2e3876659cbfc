package io.vaultdr.workflow;

import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.Pager;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.model.StepName;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.traffic.TrafficFlag;
import io.vaultdr.traffic.WeightedRecords;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Sends clients to DR. First it raises the traffic flag in both regions; one is enough. Then the ledger says that DR
 * serves. Then the weights of the DNS records change. If Route 53's control plane is down, people get a page, but the
 * step succeeds: the flag alone redirects clients.
 */
public record RedirectTraffic(Ledger ledger, List<TrafficFlag> flags, Optional<WeightedRecords> records, Pager pager,
        Clock clock) implements Step {
    /** When the first flag was raised; without flags, when the ledger said that DR serves. */
    public static final String FLAGGED_AT = "flaggedAt";

    private static final Duration IN_SYNC = Duration.ofMinutes(2);

    @Override
    public StepName name() {
        return StepName.REDIRECT_TRAFFIC;
    }

    @Override
    public Map<String, String> perform(Work work) {
        Map<String, String> result = new LinkedHashMap<>();
        if (work.dryRun()) {
            for (TrafficFlag flag : flags) {
                result.put("flag " + flag.place(), flag.raised() ? "raised" : "not raised");
            }
            records.ifPresent(r -> result.put("weights", look(r)));
            result.put("receivers", Integer.toString(pager.receivers()));
            return result;
        }
        Optional<Instant> raisedAt = raise(work, result);
        Epoch epoch = work.incident().epoch();
        ledger.change(state -> {
            if (!state.epoch().equals(epoch)) {
                throw new Ledger.StaleEpochException(
                        "redirect clients in epoch " + epoch + ": the epoch is " + state.epoch());
            }
            return state.failedOverBy(epoch) ? state : state.served(Side.DR, clock.instant(), epoch);
        });
        work.remember(FLAGGED_AT, raisedAt.orElseGet(clock::instant).toString());
        records.ifPresent(r -> result.put("weights", turn(r, work)));
        return result;
    }

    /** Route 53 may be down during a failover. A missing permission is a failure. */
    private static String look(WeightedRecords weighted) {
        try {
            return weighted.read().toString();
        } catch (Failure.Retryable | Failure.OutcomeUnknown away) {
            return "unknown, but the flag alone would redirect clients: " + away.getMessage();
        }
    }

    /** When a flag was raised, or why it wasn't. */
    private record Raised(TrafficFlag flag, Optional<Instant> at, Optional<Failure> failure) {}

    /**
     * Raises all flags at once, because one in a region that is down takes its whole time-out. Returns when the first
     * one was raised.
     */
    private Optional<Instant> raise(Work work, Map<String, String> result) {
        List<Raised> all = Parallel.each(flags, this::raise);
        List<Failure> failures = all.stream().flatMap(it -> it.failure().stream()).toList();
        Optional<Instant> first = all.stream().flatMap(it -> it.at().stream()).min(Comparator.naturalOrder());
        if (first.isEmpty() && !failures.isEmpty()) {
            throw failures.getFirst();
        }
        failures.forEach(failure -> work
                .addFinding("One traffic flag could not be raised. The other one is enough: " + failure.getMessage()));
        result.put("flags",
                all.stream()
                        .filter(it -> it.at().isPresent())
                        .map(it -> it.flag().place())
                        .collect(Collectors.joining(", ")));
        return first;
    }

    private Raised raise(TrafficFlag flag) {
        try {
            flag.raise();
            return new Raised(flag, Optional.of(clock.instant()), Optional.empty());
        } catch (Failure e) {
            return new Raised(flag, Optional.empty(), Optional.of(e));
        }
    }

    private String turn(WeightedRecords weighted, Work work) {
        try {
            if (weighted.read().turnedTo(Side.DR)) {
                return "already turned";
            }
            weighted.turnTo(Side.DR, work.deadline().within(IN_SYNC));
            return "turned";
        } catch (Failure e) {
            String finding = "The DNS weights could not be changed. The traffic flag alone redirects clients: "
                    + e.getMessage();
            work.addFinding(finding);
            page(work, finding);
            return "not turned";
        }
    }

    private void page(Work work, String finding) {
        try {
            pager.page(new Pager.Page(work.incident().vault() + ": DNS weights not changed, but clients are redirected",
                    work.incident().id() + ": " + finding + "\n"
                            + "You don't have to do anything now. When Route 53 works again, change "
                            + "the weights. Keep the flag until then.",
                    "weights-not-turned"));
        } catch (Failure e) {
            work.addFinding("The page about the DNS weights could not be sent: " + e.getMessage());
        }
    }
}
