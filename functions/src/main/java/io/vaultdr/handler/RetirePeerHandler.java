package io.vaultdr.handler;

import com.fasterxml.jackson.annotation.JsonProperty;

import io.vaultdr.aws.Adapters;
import io.vaultdr.cluster.RetirePeer;
import io.vaultdr.model.Side;
import io.vaultdr.vault.Login.Intent;

import java.util.Optional;

/**
 * {@code retire-peer} adds new instances to a cluster that the CDK app made, and removes the peers of those that end
 * ({@link RetirePeer}). It runs every minute, and at once when the group starts or ends an instance.
 */
public final class RetirePeerHandler extends FunctionHandler {
    public RetirePeerHandler() {
        Adapters adapters = Adapters.ofEnvironment();
        Side side = adapters.side();
        RetirePeer peers = adapters.peers();
        super(new LambdaFunction<>(Input.class, (input, call) -> peers.run(input.terminating(), false, call.deadline()),
                _ -> new DiagnosticChecks(adapters).ledger().servers(side, Intent.RETIRE).pages())
                .dryRun(adapters.metrics(), call -> peers.run(Optional.empty(), true, call.deadline())));
    }

    /** The detail of a lifecycle hook's event: the instance that it holds. A schedule's detail is empty. */
    record Input(@JsonProperty("EC2InstanceId") Optional<String> instance,
            @JsonProperty("LifecycleTransition") Optional<String> transition) {
        Optional<String> terminating() {
            return transition.filter("autoscaling:EC2_INSTANCE_TERMINATING"::equals).flatMap(_ -> instance);
        }
    }
}
