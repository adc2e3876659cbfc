package io.vaultdr.aws;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.traffic.WeightedRecords;

import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Weighted records in Amazon Route 53. Its control plane is in us-east-1 and may be down. */
public record Route53Records(Route53Client route53, VaultSettings.Traffic traffic) implements WeightedRecords {
    private static final long ALL = 100;
    private static final Duration CALL = Duration.ofSeconds(8);
    private static final Duration POLL = Duration.ofSeconds(2);

    @Override
    public Weights read() {
        List<ResourceRecordSet> sets = sets();
        return new Weights(weight(of(sets, Side.HOME)), weight(of(sets, Side.DR)));
    }

    @Override
    public void turnTo(Side side, Deadline deadline) {
        List<ResourceRecordSet> sets = sets();
        String change = change(upsert(of(sets, side), ALL), upsert(of(sets, side.other()), 0));
        if (!deadline.await(POLL, () -> inSync(change))) {
            throw new Failure.OutcomeUnknown("change the weights of " + traffic.recordName(),
                    "change " + change + " was accepted, but not all servers have it yet",
                    "Check it with: aws route53 get-change --id " + change);
        }
    }

    private String change(Change serving, Change other) {
        return AwsCalls.write("change the weights of " + traffic.recordName(), "The same weights may be written again.",
                () -> route53.changeResourceRecordSets(request -> request.hostedZoneId(traffic.hostedZoneId())
                        .changeBatch(batch -> batch.changes(serving, other))
                        .overrideConfiguration(c -> c.apiCallTimeout(CALL))).changeInfo().id());
    }

    private boolean inSync(String change) {
        return AwsCalls.write("check change " + change, "The change itself was accepted.",
                () -> route53
                        .getChange(request -> request.id(change).overrideConfiguration(c -> c.apiCallTimeout(CALL)))
                        .changeInfo()
                        .status() == ChangeStatus.INSYNC);
    }

    private List<ResourceRecordSet> sets() {
        return AwsCalls.read("read the records of " + traffic.recordName(),
                () -> route53.listResourceRecordSets(request -> request.hostedZoneId(traffic.hostedZoneId())
                        .startRecordName(traffic.recordName())
                        .overrideConfiguration(c -> c.apiCallTimeout(CALL))).resourceRecordSets());
    }

    private ResourceRecordSet of(List<ResourceRecordSet> sets, Side side) {
        String identifier = side == Side.HOME ? traffic.homeSetIdentifier() : traffic.drSetIdentifier();
        return sets.stream()
                .filter(set -> set.name().equalsIgnoreCase(traffic.recordName() + "."))
                .filter(set -> Objects.equals(set.setIdentifier(), identifier))
                .findFirst()
                .orElseThrow(() -> new Failure.Terminal("find the weighted record " + identifier,
                        "zone " + traffic.hostedZoneId() + " has none of that name",
                        "Deploy the Traffic stack of this vault"));
    }

    private static Change upsert(ResourceRecordSet set, long weight) {
        return Change.builder()
                .action(ChangeAction.UPSERT)
                .resourceRecordSet(set.toBuilder().weight(weight).build())
                .build();
    }

    private static long weight(ResourceRecordSet set) {
        return Objects.requireNonNullElse(set.weight(), 0L);
    }
}
