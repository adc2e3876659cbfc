package io.vaultdr.failover;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Loss;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Everything that the verdict depends on, at one moment.
 *
 * @param now that moment
 * @param slot the last complete slot
 * @param state the vault
 * @param newestIncident its newest incident, open or closed
 * @param evidence what each vantage says about the serving side
 * @param missing why DR could not take over, a sentence each
 * @param warnings what would not work there, a sentence each
 * @param predictedLoss what restoring the newest snapshot would lose; empty without a snapshot
 * @param effects what that restore changes outside the cluster, a sentence each
 * @param lastServed the end of the newest slot in which a vantage reached the serving side
 * @param lastIndex the highest committed index that a vantage saw of it
 * @param judged the open incident that is judged again, which the gate {@code INCIDENT_OPEN} then ignores
 */
public record Situation(Instant now, long slot, VaultState state, Optional<Incident> newestIncident,
        List<Evidence> evidence, List<String> missing, List<String> warnings, Optional<Loss> predictedLoss,
        List<String> effects, Optional<Instant> lastServed, OptionalLong lastIndex, Optional<Epoch> judged) {

    /** One line for each vantage, sorted by region. */
    public Map<String, String> evidenceLines() {
        Map<String, String> lines = new TreeMap<>();
        evidence.forEach(it -> lines.put(it.vantage(), it.line()));
        return lines;
    }

    /** The same for judging an open incident again. */
    public Situation judging(Epoch incident) {
        return new Situation(now, slot, state, newestIncident, evidence, missing, warnings, predictedLoss, effects,
                lastServed, lastIndex, Optional.of(incident));
    }
}
