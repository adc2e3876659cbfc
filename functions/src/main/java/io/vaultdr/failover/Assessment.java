package io.vaultdr.failover;

import io.vaultdr.model.Loss;
import io.vaultdr.model.Side;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The newest evaluation of a vault: what people see, and what the next evaluation has to know. Paused vaults are
 * evaluated too.
 *
 * @param at when it was made
 * @param slot the last complete slot that it saw
 * @param side the side that serves and was diagnosed
 * @param diagnosis the diagnosis' name
 * @param evidence one line for each vantage
 * @param gates every gate that applies; the first one decides
 * @param verdict what follows
 * @param wouldHave what would follow if the stage were automatic
 * @param missing what the DR side lacks
 * @param predictedLoss what a restore of the newest snapshot would lose; empty without a snapshot
 * @param lastServed the end of the newest slot in which any vantage reached the serving side
 * @param lastIndex the highest committed index that a vantage saw of it
 * @param pages the alerts that people were paged about and that aren't over, by name
 * @param warmedAt when a dry run last warmed up the failover's functions
 * @param version raised by each write, for optimistic locking; 0 for none yet
 */
public record Assessment(Instant at, long slot, Side side, String diagnosis, Map<String, String> evidence,
        List<String> gates, String verdict, String wouldHave, List<String> missing, Optional<Loss> predictedLoss,
        Optional<Instant> lastServed, OptionalLong lastIndex, Map<String, SentPage> pages, Optional<Instant> warmedAt,
        long version) {

    /** A page that was sent: when its alert began, and when it was last true. */
    public record SentPage(Instant since, Instant lastSeen) {}

    /** The same after a dry run at {@code time}. */
    public Assessment withWarmedAt(Instant time) {
        return new Assessment(at, slot, side, diagnosis, evidence, gates, verdict, wouldHave, missing, predictedLoss,
                lastServed, lastIndex, pages, Optional.of(time), version);
    }

    /** The same with other pages, to replace the version {@code stored}. */
    Assessment withPages(Map<String, SentPage> next, long stored) {
        return new Assessment(at, slot, side, diagnosis, evidence, gates, verdict, wouldHave, missing, predictedLoss,
                lastServed, lastIndex, next, warmedAt, stored);
    }
}
