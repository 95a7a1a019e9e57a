package io.dsfm.ratis.node.release;

import io.dsfm.ratis.network.gateway.EntryTimer;
import io.dsfm.ratis.proto.InputTiming;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Remembers when recent entries were executed and committed, for clients that trace their calls. It sees both only at the
 * release thread's turns. An entry's execution starts when it is appended and its predecessor is executed, so it includes
 * any task that the instance runs in between.
 *
 * <p>Threading: the release thread.
 */
final class EntryTimes implements EntryTimer {

    private static final int ENTRIES = HopTimes.ENTRIES;

    private final LongUnaryOperator appendedNanos;
    private final LongSupplier nanoClock;
    private final Stage executed;
    private final Stage committed;

    /** When recent entries reached one stage. */
    private final class Stage {
        private final long[] reachedNanos = new long[ENTRIES];
        /** When the stage had last advanced before that. */
        private final long[] previousNanos = new long[ENTRIES];

        private long throughIndex;
        private long lastNanos = nanoClock.getAsLong();

        void onReached(long index) {
            if (index > throughIndex) {
                long nowNanos = nanoClock.getAsLong();
                for (long each = Math.max(throughIndex, index - ENTRIES) + 1; each <= index; each++) {
                    reachedNanos[slot(each)] = nowNanos;
                    previousNanos[slot(each)] = lastNanos;
                }
                lastNanos = nowNanos;
            }
            throughIndex = index; // it goes back after a rollback
        }

        /** A result is released in the turn that completes its last stage, before that turn is recorded. */
        long ageNanos(long index, long nowNanos) {
            return index > throughIndex ? 0 : nowNanos - reachedNanos[slot(index)];
        }

        long previousAgeNanos(long index, long nowNanos) {
            return nowNanos - (index > throughIndex ? lastNanos : previousNanos[slot(index)]);
        }
    }

    /**
     * Starts remembering.
     *
     * @param appendedNanos gives the append time of an index, or {@link HopTimes#FORGOTTEN}
     * @param executedIndex the last entry that is executed already, for which the first timed entry does not wait
     */
    EntryTimes(LongUnaryOperator appendedNanos, long executedIndex, LongSupplier nanoClock) {
        this.appendedNanos = appendedNanos;
        this.nanoClock = nanoClock;
        this.executed = new Stage();
        this.committed = new Stage();
        executed.onReached(executedIndex);
    }

    void onTurn(long executedIndex, long committedIndex) {
        executed.onReached(executedIndex);
        committed.onReached(committedIndex);
    }

    @Override
    public InputTiming.Builder timing(long index, long receivedNanos) {
        long appended = appendedNanos.applyAsLong(index);
        if (appended == HopTimes.FORGOTTEN || appended - receivedNanos < 0) {
            return InputTiming.newBuilder().setDuplicate(true);
        }
        long nowNanos = nanoClock.getAsLong();
        long appendedAge = nowNanos - appended;
        long executingAge = Math.min(appendedAge, executed.previousAgeNanos(index, nowNanos));
        return InputTiming.newBuilder()
                .setAppendedAgeNanos(appendedAge)
                .setReplicatedAgeNanos(Math.min(appendedAge, committed.ageNanos(index, nowNanos)))
                .setExecutingAgeNanos(executingAge)
                .setExecutedAgeNanos(Math.min(executingAge, executed.ageNanos(index, nowNanos)));
    }

    private static int slot(long index) {
        return (int) (index % ENTRIES);
    }
}
