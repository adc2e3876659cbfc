package io.vaultdr.failover;

import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.util.List;

/**
 * The diagnosis, gates and verdict for a situation. The same situation always gets the same judgement.
 *
 * @param gates every gate that applies, the deciding one first
 * @param wouldHave the verdict if the stage were automatic
 */
public record Judgement(Diagnosis diagnosis, List<Gate> gates, Verdict verdict, Verdict wouldHave) {

    /**
     * Judges {@code situation}.
     *
     * @param own the stage that the function was deployed with; a lower stage that was deployed later counts instead
     */
    public static Judgement of(Situation situation, Stage own, VaultSettings.Failover limits) {
        Stage stage = situation.state().stage(own);
        Diagnosis diagnosis = Diagnosis.of(situation.evidence(), situation.slot());
        List<Gate> gates = Gate.applying(situation, stage, limits);
        List<Gate> ifAutomatic = Gate.applying(situation, Stage.AUTOMATIC, limits);
        return new Judgement(diagnosis, gates, Verdict.of(diagnosis.rule(), gates),
                Verdict.of(diagnosis.rule(), ifAutomatic));
    }

    /** The same with the stage and the limits of {@code vault}. */
    public static Judgement of(Situation situation, VaultSettings vault) {
        return of(situation, vault.stage(), vault.failover().orElseThrow());
    }

    public List<String> gateNames() {
        return gates.stream().map(Gate::name).toList();
    }
}
