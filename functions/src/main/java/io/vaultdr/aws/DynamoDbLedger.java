package io.vaultdr.aws;

import static io.vaultdr.aws.LedgerTable.item;
import static io.vaultdr.aws.LedgerTable.key;
import static io.vaultdr.aws.LedgerTable.number;

import io.vaultdr.failover.Assessment;
import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.VaultState;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Secret;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.Parallel;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ConditionCheck;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.Put;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The ledger in a DynamoDB table. State and incidents are written in transactions, which the SDK can repeat safely if
 * an answer is lost. If another function has written first, the change is made again on the newer version, up to a
 * dozen times within about two seconds.
 */
public final class DynamoDbLedger implements Ledger {
    private static final String STATE = "state";
    private static final String INCIDENT = "incident";
    private static final String ASSESSMENT = "assessment";
    private static final String TOKEN = "token";
    private static final String HISTORY = "history";
    private static final int ATTEMPTS = 12;
    private static final long FIRST_PAUSE_NANOS = 25_000_000;
    private static final long LONGEST_PAUSE_NANOS = 400_000_000;

    private final LedgerTable table;
    private final VaultId vault;

    public DynamoDbLedger(DynamoDbClient client, String table, VaultId vault) {
        this.table = new LedgerTable(client, table);
        this.vault = vault;
    }

    @Override
    public VaultState state() {
        return table.get(STATE, 0, VaultState.class).orElseGet(() -> VaultState.initial(vault));
    }

    @Override
    public Optional<Incident> incident(Epoch epoch) {
        return table.get(INCIDENT, epoch.value(), Incident.class);
    }

    @Override
    public List<Incident> incidents(int limit) {
        return table.newest(INCIDENT, limit, Incident.class);
    }

    @Override
    public Optional<Incident> open(VaultState seen, Incident incident) {
        if (!incident.epoch().equals(seen.epoch().next())) {
            throw new IllegalArgumentException("incident " + incident.id() + " doesn't follow epoch " + seen.epoch());
        }
        VaultState next = seen.opened(incident.epoch());
        Incident first = incident.withVersion(1);
        boolean written = transact("open incident " + incident.id(),
                put(stateItem(next, seen.version() + 1), seen.version()),
                put(item(INCIDENT, first.epoch().value(), first, 1), 0));
        return written ? Optional.of(first) : Optional.empty();
    }

    @Override
    public Incident update(Epoch epoch, UnaryOperator<Incident> change) {
        return contended("update incident " + vault + "-" + epoch,
                () -> replaced(current(state(), epoch, () -> incident(epoch)), change));
    }

    @Override
    public Incident update(Incident seen, UnaryOperator<Incident> change) {
        return replaced(seen, change).orElseGet(() -> update(seen.epoch(), change));
    }

    /** The changed incident; empty if another function has changed it or opened a newer one. */
    private Optional<Incident> replaced(Incident old, UnaryOperator<Incident> change) {
        Incident next = change.apply(old).withVersion(old.version() + 1);
        boolean written = transact("update incident " + next.id(), newestEpoch(old.epoch()),
                put(item(INCIDENT, old.epoch().value(), next, next.version()), old.version()));
        return written ? Optional.of(next) : Optional.empty();
    }

    @Override
    public VaultState change(UnaryOperator<VaultState> change) {
        return contended("change the state of vault " + vault, () -> {
            VaultState old = state();
            VaultState next = change.apply(old).withVersion(old.version() + 1);
            return transact("change the state of vault " + vault, put(stateItem(next, next.version()), old.version()))
                    ? Optional.of(next)
                    : Optional.empty();
        });
    }

    @Override
    public Incident updateBoth(Epoch epoch, UnaryOperator<VaultState> state, UnaryOperator<Incident> incident) {
        return contended("update vault and incident " + vault + "-" + epoch, () -> {
            // Both are read at once to save time.
            Supplier<Optional<Incident>> seen = Parallel.begin(() -> incident(epoch));
            VaultState oldState = state();
            Incident old = current(oldState, epoch, seen);
            Incident given = incident.apply(old);
            if (given.equals(old)) {
                return Optional.of(old);
            }
            VaultState nextState = state.apply(oldState);
            Incident next = given.withVersion(old.version() + 1);
            return transact("update vault and incident " + next.id(),
                    put(stateItem(nextState, oldState.version() + 1), oldState.version()),
                    put(item(INCIDENT, epoch.value(), next, next.version()), old.version()))
                            ? Optional.of(next)
                            : Optional.empty();
        });
    }

    @Override
    public Optional<Assessment> assessment() {
        return table.get(ASSESSMENT, 0, Assessment.class);
    }

    @Override
    public boolean assess(Assessment assessment) {
        long version = assessment.version();
        return transact("store the evaluation of vault " + vault,
                put(item(ASSESSMENT, 0, assessment, version + 1), version));
    }

    @Override
    public void storeTaskToken(Epoch epoch, Secret token) {
        Map<String, AttributeValue> item = new HashMap<>(key(TOKEN, epoch.value()));
        item.put("body", LedgerTable.text(token.reveal()));
        table.put("store the task token of incident " + vault + "-" + epoch, item);
    }

    @Override
    public Optional<Secret> taskToken(Epoch epoch) {
        return table.get(TOKEN, epoch.value()).map(item -> Secret.of(LedgerTable.required(item, "body").s()));
    }

    @Override
    public void note(Instant at, Epoch epoch, String event, String detail) {
        HistoryLine line = new HistoryLine(at, epoch, event, detail);
        long sort = at.toEpochMilli();
        while (!append(item(HISTORY, sort, line))) {
            sort++;
        }
    }

    @Override
    public List<HistoryLine> history(int limit) {
        return table.newest(HISTORY, limit, HistoryLine.class);
    }

    private boolean append(Map<String, AttributeValue> item) {
        return AwsCalls.writeUnless("append to the history of vault " + vault,
                ConditionalCheckFailedException.class::isInstance,
                () -> table.client()
                        .putItem(request -> request.tableName(table.name())
                                .item(item)
                                .conditionExpression("attribute_not_exists(pk)")))
                .isPresent();
    }

    /** The open incident {@code epoch}, which must be the vault's newest. */
    private Incident current(VaultState state, Epoch epoch, Supplier<Optional<Incident>> read) {
        if (!state.epoch().equals(epoch)) {
            throw new StaleEpochException(
                    "incident " + vault + "-" + epoch + ": the vault's epoch is " + state.epoch());
        }
        Incident incident = read.get()
                .orElseThrow(() -> new StaleEpochException("incident " + vault + "-" + epoch + ": it doesn't exist"));
        if (incident.outcome() != Outcome.OPEN) {
            throw new StaleEpochException("incident " + incident.id() + ": already " + incident.outcome());
        }
        return incident;
    }

    private static Map<String, AttributeValue> stateItem(VaultState state, long version) {
        Map<String, AttributeValue> item = item(STATE, 0, state, version);
        item.put("epoch", number(state.epoch().value()));
        return item;
    }

    /** Replaces the item with version {@code seen}; 0 means that there is none. */
    private TransactWriteItem put(Map<String, AttributeValue> item, long seen) {
        Put.Builder put = Put.builder().tableName(table.name()).item(item);
        if (seen == 0) {
            put.conditionExpression("attribute_not_exists(pk)");
        } else {
            put.conditionExpression("version = :seen").expressionAttributeValues(Map.of(":seen", number(seen)));
        }
        return TransactWriteItem.builder().put(put.build()).build();
    }

    private TransactWriteItem newestEpoch(Epoch epoch) {
        return TransactWriteItem.builder()
                .conditionCheck(ConditionCheck.builder()
                        .tableName(table.name())
                        .key(key(STATE, 0))
                        .conditionExpression("epoch = :epoch")
                        .expressionAttributeValues(Map.of(":epoch", number(epoch.value())))
                        .build())
                .build();
    }

    /** Whether everything was written; false when another function has written first. */
    private boolean transact(String tried, TransactWriteItem... writes) {
        return AwsCalls
                .writeUnless(tried, DynamoDbLedger::lostRace,
                        () -> table.client().transactWriteItems(request -> request.transactItems(writes)))
                .isPresent();
    }

    private static boolean lostRace(AwsServiceException e) {
        return e instanceof TransactionCanceledException cancelled && cancelled.cancellationReasons()
                .stream()
                .anyMatch(reason -> "ConditionalCheckFailed".equals(reason.code())
                        || "TransactionConflict".equals(reason.code()));
    }

    private static <T> T contended(String tried, Supplier<Optional<T>> attempt) {
        for (int i = 0; i < ATTEMPTS; i++) {
            Optional<T> done = attempt.get();
            if (done.isPresent()) {
                return done.get();
            }
            long longest = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << i);
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest));
        }
        throw new Failure.Retryable(tried, "other functions wrote first, " + ATTEMPTS + " times in a row",
                "Try again. If it continues, find out what writes so often");
    }
}
