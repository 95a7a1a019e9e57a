package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads an instance's digest for a status request without delaying results. A slow digest is taken only while no inputs
 * arrive, within a time budget of its own, and once per state.
 *
 * <p>Threading: any thread calls {@link #read}; the fields belong to the instance's thread.
 */
public final class StatusDigest {

    /** An instance that executes no input for this long counts as idle. */
    private static final long IDLE_MILLIS = 250;

    private final Instance instance;
    private final DigestSchedule schedule;
    private final DigestBudget budget = new DigestBudget(System.nanoTime());
    private State known = new State(-1, 0, 0, 0);
    private long knownDigest;

    /**
     * An instance's progress between two entries.
     *
     * @param digest its {@link Replica#resultDigest}, or 0 if that would have delayed results
     */
    public record Reading(long index, long sequence, long digest) {}

    private record State(long sequence, long chainDigest, int version, long rebuilds) {}

    public StatusDigest(Instance instance, DigestSchedule schedule) {
        this.instance = instance;
        this.schedule = schedule;
    }

    /** Reads the instance on its own thread. */
    public CompletableFuture<Reading> read() {
        if (!schedule.isSlow(instance.ordinal())) {
            return instance.execute(replica -> reading(replica, replica.resultDigest()));
        }
        return CompletableFuture.completedFuture(instance.progress().sequence())
                .thenComposeAsync(
                        before -> instance.execute(replica -> reading(replica, slowDigest(replica, before))),
                        CompletableFuture.delayedExecutor(IDLE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    private long slowDigest(Replica replica, long sequenceBefore) {
        State now = new State(replica.sequence(), replica.chainDigest(), replica.version(), instance.rebuilds());
        long startNanos = System.nanoTime();
        if (!now.equals(known) && now.sequence() == sequenceBefore && budget.allows(startNanos)) {
            knownDigest = replica.resultDigest();
            known = now;
            long endNanos = System.nanoTime();
            budget.charge(endNanos - startNanos, endNanos);
        }
        return now.equals(known) ? knownDigest : 0;
    }

    private static Reading reading(Replica replica, long digest) {
        return new Reading(replica.lastIndex(), replica.sequence(), digest);
    }
}
