package io.vaultdr.retention;

import io.vaultdr.runtime.Deadline;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What an event asks of {@code retention}.
 *
 * @param accept a person accepts that snapshots have become much smaller; empty for a usual run
 */
public record RetentionRequest(Optional<Accept> accept) {
    /** Who accepts, and why. Neither may be blank. */
    public record Accept(String by, String reason) {
        public Accept {
            if (by.isBlank() || reason.isBlank()) {
                throw new IllegalArgumentException(
                        "expected by and reason: who accepts the smaller snapshots, and why");
            }
        }
    }

    /** Does what is asked, and returns the function's answer. */
    public Object run(RetentionRun retention, Instant now, Deadline deadline) {
        if (accept.isEmpty()) {
            return retention.run(false, deadline);
        }
        return retention.accept(accept.get().by(), accept.get().reason(), now)
                .<Map<String, ?>>map(accepted -> Map.of("result", "ACCEPTED", "acceptance", accepted))
                .orElse(Map.of("result", "NOT_FROZEN"));
    }
}
