package io.vaultdr.rehearsal;

import java.util.List;

/** What a strategy did during a rehearsal. {@link Report} explains the fields. */
public record StrategyReport(String strategy, String outcome, String diagnosis, List<String> gates, String verdict,
        Pauses pauses, EndState.Failover failover, FailoverTimes times, List<Report.Span> spans,
        List<Report.Model> models) {
    /** Of a vault without a failover; {@code outcome} and {@code verdict} are those of its newest incident. */
    public static StrategyReport activeActive(String outcome, String diagnosis, String verdict, Pauses pauses,
            List<Report.Model> models) {
        return new StrategyReport("active-active", outcome, diagnosis, List.of(), verdict, pauses,
                EndState.Failover.NONE, FailoverTimes.NONE, List.of(), models);
    }
}
