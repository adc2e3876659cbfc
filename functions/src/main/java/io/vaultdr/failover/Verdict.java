package io.vaultdr.failover;

import io.vaultdr.failover.Gate.Effect;

import java.util.List;
import java.util.stream.Stream;

/** What follows from a diagnosis and the gates that apply. */
public sealed interface Verdict {
    /** Nothing happens, because of this diagnosis or gate. */
    record Hold(String rule) implements Verdict {}

    /** People are paged, because of this gate. */
    record Page(String rule) implements Verdict {}

    /** A person decides, because of this diagnosis and these gates. */
    record Ask(List<String> reasons) implements Verdict {}

    /** The DR side takes over. */
    record FailOver() implements Verdict {}

    static Verdict of(Diagnosis.Rule diagnosis, List<Gate> gates) {
        if (!diagnosis.mayFailOver()) {
            return new Hold(diagnosis.name());
        }
        for (Gate gate : gates) {
            switch (gate.effect()) {
                case HOLD -> {
                    return new Hold(gate.name());
                }
                case PAGE -> {
                    return new Page(gate.name());
                }
                case ASK -> {}
            }
        }
        Stream<String> asks = gates.stream().filter(g -> g.effect() == Effect.ASK).map(Gate::name);
        List<String> reasons = Stream
                .concat(Stream.of(diagnosis).filter(Diagnosis.Rule::asks).map(Diagnosis.Rule::name), asks)
                .toList();
        return reasons.isEmpty() ? new FailOver() : new Ask(reasons);
    }

    /** Name and reasons in a line, such as {@code HOLD: PAUSED}. */
    default String line() {
        return switch (this) {
            case Hold(String rule) -> "HOLD: " + rule;
            case Page(String rule) -> "PAGE: " + rule;
            case Ask(List<String> reasons) -> "ASK: " + String.join(", ", reasons);
            case FailOver _ -> "FAIL_OVER";
        };
    }
}
