package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.Route53Records;
import io.vaultdr.model.Check;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.traffic.WeightedRecords;
import io.vaultdr.workflow.RedirectTraffic;

import java.util.Optional;

/** {@code redirect-traffic}, a step of a failover, sends clients to the DR cluster ({@link RedirectTraffic}). */
public final class RedirectTrafficHandler extends FunctionHandler {
    public RedirectTrafficHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        super(LambdaFunction.step(adapters, _ -> new RedirectTraffic(adapters.ledger(), adapters.flags(),
                records(adapters), adapters.pager(), adapters.clock()), _ -> checks(adapters)));
    }

    private static Optional<WeightedRecords> records(Adapters adapters) {
        return adapters.vault().traffic().map(traffic -> new Route53Records(adapters.aws().route53(), traffic));
    }

    private static DiagnosticChecks checks(Adapters adapters) {
        DiagnosticChecks checks = new DiagnosticChecks(adapters).ledger().pages();
        adapters.flags()
                .forEach(flag -> checks.check(Check.FLAG, flag.place(),
                        () -> flag.raised() ? "raised: clients go to DR" : "not raised"));
        records(adapters).ifPresent(records -> checks.check(Check.WEIGHTS,
                adapters.vault().traffic().map(VaultSettings.Traffic::recordName).orElse(""), () -> {
                    var weights = records.read();
                    return "home " + weights.home() + ", DR " + weights.dr();
                }));
        return checks;
    }
}
