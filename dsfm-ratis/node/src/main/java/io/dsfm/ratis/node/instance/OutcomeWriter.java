package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * Puts an instance's outcomes into its {@link OutcomeQueue}, and waits while that is full. During a rebuild, only fallbacks
 * are queued, because the other outcomes are already decided.
 *
 * <p>Threading: the instance's thread.
 */
final class OutcomeWriter {

    private static final long FULL_NANOS = 50_000L;

    final OutcomeQueue queue = new OutcomeQueue(Instance.OUTCOMES_WAITING_MAX);
    final FallbackLog fallbackLog = new FallbackLog();

    private final Instance instance;
    private final InstanceLife life;
    private final Runnable onFull;

    /** {@code onFull} makes the release thread drain the queue. */
    OutcomeWriter(Instance instance, InstanceLife life, Runnable onFull) {
        this.instance = instance;
        this.life = life;
        this.onFull = onFull;
    }

    OutcomeListener ofEntry(Replica replica, boolean isReplay) {
        return new OutcomeListener() {
            @Override
            public void onResult(ResultRun start, long position) {
                keepSentCalls(replica, start.outputDigestAt(position), start.chainDigestAt(position));
                if (life.isCatchingUp()) {
                    return;
                }
                boolean isQueued = queue.offer(start, position);
                while (!isQueued && !instance.isEnded()) {
                    awaitRoom();
                    isQueued = queue.offer(start, position);
                }
            }

            @Override
            public void onOutcome(Outcome outcome) {
                if (outcome.isNewResult()) {
                    keepSentCalls(
                            replica, Objects.requireNonNull(outcome.response()).outputDigest(), outcome.chainDigest());
                }
                if (outcome.isFallback()) {
                    onFallback(outcome, replica, isReplay);
                }
                pass(outcome);
            }
        };
    }

    private void keepSentCalls(Replica replica, long outputDigest, long chainDigest) {
        if (replica.lastSentCalls().length > 0) {
            instance.sentCalls.add(outputDigest, chainDigest, replica.lastSentCalls());
        }
    }

    private void onFallback(Outcome fallback, Replica replica, boolean isReplay) {
        if (isReplay) {
            fallbackLog.onReplayed(replica.sequence(), replica.fallbackCause());
        }
        if (life.isCatchingUp()) {
            append(new OutcomeQueue.Replayed(fallback));
            return;
        }
        if (replica.isFallbackRecorded()) {
            append(new OutcomeQueue.FailedByGroup(fallback.position()));
        }
        if (!isReplay) {
            fallbackLog.onFallback(instance, fallback, replica.fallbackCause());
        }
    }

    /** The instance has stopped, because it contradicts the checkpoint in its last entry. */
    void onContradicted(Replica replica, CheckpointMismatch mismatch, boolean wasRebuilding) {
        EntryId entry = new EntryId(replica.lastTerm(), replica.lastIndex());
        append(new OutcomeQueue.Contradicted(entry, mismatch, replica.matchedSequence(), wasRebuilding));
    }

    /** Queues an outcome or a marker, unless the instance is rebuilding. */
    void pass(Object element) {
        if (!life.isCatchingUp()) {
            append(element);
        }
    }

    /** Queues an outcome or a marker, even during a rebuild. */
    void append(Object element) {
        boolean isQueued = queue.offer(element);
        while (!isQueued && !instance.isEnded()) {
            awaitRoom();
            isQueued = queue.offer(element);
        }
    }

    private void awaitRoom() {
        onFull.run();
        LockSupport.parkNanos(this, FULL_NANOS);
    }
}
