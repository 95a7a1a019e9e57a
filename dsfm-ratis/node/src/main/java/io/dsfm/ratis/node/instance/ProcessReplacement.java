package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces an instance's host process before its heap fills up. A standby process restores a snapshot and catches up
 * while the current process keeps producing outputs, then takes over between two entries. If the current process is
 * lost first, the instance continues from the standby's state.
 *
 * <p>Threading: the instance's thread.
 */
final class ProcessReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessReplacement.class);
    /** The minimum time between replacements, so that a heap that is always full does not cause a restart loop. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicaStore store;
    private final EntryFeed feed;
    private final Runnable signal;
    private final String label;
    private @Nullable StandbyReplica standby;
    /** The store whose process the standby will replace. */
    private @Nullable ProcessReplicas replaced;

    private long lastNanos = System.nanoTime() - PAUSE_NANOS;

    ProcessReplacement(ReplicaStore store, EntryFeed feed, Runnable signal, String label) {
        this.store = store;
        this.feed = feed;
        this.signal = signal;
        this.label = label;
    }

    /**
     * Returns the replica for the next entry: {@code current}, or the standby once it can take over.
     *
     * @throws MachineLostException if the current process is lost
     */
    Replica next(Replica current) {
        StandbyReplica next = standby;
        if (next == null) {
            ProcessReplicas full = store.process();
            if (full != null && full.machines().isFull() && System.nanoTime() - lastNanos >= PAUSE_NANOS) {
                start(full, current.lastIndex());
            }
            return current;
        }
        next.follow(current.lastIndex());
        if (!next.isDone()) {
            return current;
        }
        String problem = problem(next);
        if (problem == null && next.replica().lastIndex() > current.lastIndex()) {
            return current; // the standby started from a faster instance's snapshot, so catch up with it first
        }
        if (problem == null) {
            problem = compare(next, current);
        }
        standby = null;
        lastNanos = System.nanoTime();
        if (problem != null) {
            drop(next, problem);
            return current;
        }
        LOG.info("replaced the host process before its heap filled up: instance={}", label);
        return adopt(next);
    }

    private @Nullable String problem(StandbyReplica next) {
        return store.process() == replaced ? next.problem() : "the instance has switched to another version";
    }

    private void start(ProcessReplicas full, long index) {
        try {
            standby = StandbyReplica.start(full.standby(), feed, index, signal, label);
            replaced = full;
        } catch (IOException e) {
            lastNanos = System.nanoTime();
            LOG.warn("cannot start a standby process: instance={}, {}", label, e.toString());
        }
    }

    /** Returns why the standby cannot take over, or null if it can. */
    private static @Nullable String compare(StandbyReplica next, Replica current) {
        long digest;
        try {
            digest = current.digest(); // if this loses the current process, the standby remains available
        } catch (ExecutionException e) {
            return e.toString();
        }
        try {
            next.catchUp(current.lastIndex());
            return next.replica().digest() == digest
                    ? null
                    : "the standby's state differs"; // possible after a truncation
        } catch (IOException | MachineLostException | ExecutionException | VersionException e) {
            return e.toString();
        }
    }

    private Replica adopt(StandbyReplica next) {
        Replica replica = next.replica();
        Objects.requireNonNull(store.process()).adopt(next.replicas());
        store.attach(replica);
        return replica;
    }

    private void drop(StandbyReplica next, String problem) {
        next.replicas().dispose();
        next.discard();
        LOG.warn("cannot replace the host process, will retry: instance={}, {}", label, problem);
    }

    /** Whether the current process is so close to running out of memory that it should wait for the standby. */
    boolean mustWait() {
        ProcessReplicas full = store.process();
        return isInProgress() && full != null && full.machines().isNearlyOutOfMemory();
    }

    /** Whether a standby is still catching up. */
    boolean isInProgress() {
        return standby != null && !standby.isDone();
    }

    /**
     * After the current process is lost, returns the standby's replica, or null. It has executed only committed
     * entries.
     */
    @Nullable
    Replica inherit() {
        StandbyReplica next = standby;
        standby = null;
        if (next == null) {
            return null;
        }
        String problem = problem(next);
        if (problem != null) {
            drop(next, problem);
            return null;
        }
        LOG.info("the standby process replaced the lost host process: instance={}", label);
        return adopt(next);
    }

    void cancel() {
        if (standby != null) {
            standby.replicas().close();
            standby.discard();
            standby = null;
        }
    }
}
