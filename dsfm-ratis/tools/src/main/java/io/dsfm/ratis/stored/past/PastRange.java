package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The inputs that a question is about. Both ends are inclusive.
 *
 * @param from null for the oldest input
 */
public record PastRange(@Nullable RestorePoint from, RestorePoint until) {

    /** Returns the point just before the range, or null if the range starts at the oldest input. */
    public @Nullable RestorePoint before() {
        if (from == null) {
            return null;
        }
        long sequence = from.hasSequence() ? from.sequence() - 1 : from.sequence();
        long timestampNanos = from.hasTime() ? from.timestampNanos() - 1 : from.timestampNanos();
        return new RestorePoint(sequence, timestampNanos);
    }

    /** Returns the latest point at which a replay of the range may start. */
    RestorePoint latestStart() {
        return Objects.requireNonNullElse(before(), until);
    }

    /** Whether the replica's current input is in the range, given that a replay stops at its end. */
    public boolean isReachedBy(Replica replica) {
        return from == null
                || replica.sequence() >= from.sequence()
                || replica.timestampNanos() >= from.timestampNanos();
    }

    /** Whether the range starts at a sequence, and that is the replica's next one. */
    public boolean startsJustAfter(Replica replica) {
        return from != null && replica.sequence() + 1 == from.sequence();
    }
}
