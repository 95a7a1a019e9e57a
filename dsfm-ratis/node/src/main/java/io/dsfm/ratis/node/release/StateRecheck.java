package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries an {@link OutvotedState} across a restart. Each instance then takes a digest at that point again, and the node serves
 * nobody before they are compared. A fixed build passes, and needs no other node.
 *
 * <p>Threading: any thread. Only {@link #close} blocks.
 */
public final class StateRecheck {
    private static final Logger LOG = LoggerFactory.getLogger(StateRecheck.class);

    private final Path directory;
    private final EntryFeed feed;

    /** What the previous run has left, or null. */
    private final @Nullable OutvotedState stored;

    /** The instances that have yet to be compared with it. */
    private final Set<Instance> unchecked = ConcurrentHashMap.newKeySet();

    private final AtomicReference<@Nullable OutvotedState> unwritten = new AtomicReference<>();
    private boolean isClosed;

    /** Call it before the instances start. */
    public StateRecheck(
            Path directory, long snapshotIndex, EntryFeed feed, List<Instance> instances, DigestSchedule digests) {
        this.directory = directory;
        this.feed = feed;
        stored = OutvotedState.read(directory, snapshotIndex);
        if (stored == null) {
            return;
        }

        unchecked.addAll(instances);
        if (stored.point().isPeriodic()) {
            digests.require(stored.point().sequence());
        } else {
            instances.forEach(
                    instance -> instance.samples.request(stored.point().index(), true));
        }
    }

    /** Whether the state after this entry may be the one that was outvoted. */
    public boolean doubts(long index) {
        return stored != null && !unchecked.isEmpty() && index >= stored.point().index();
    }

    /** A log that lacks the point, as after a forced recovery, holds nothing up, because the instances may never get there. */
    Hold hold() {
        if (stored == null || !doubts(feed.lastIndex()) || unchecked.stream().noneMatch(Instance::isTrusted)) {
            return Hold.NONE;
        }
        return new Hold(
                Hold.Kind.UNDECIDED,
                "waiting for a replay to repeat a comparison of states that this node lost before its restart: sequence="
                        + stored.point().sequence());
    }

    /** Compares the instances that have reached the point. Call it periodically. */
    void tick(LocalStates states) {
        if (stored == null || unchecked.isEmpty()) {
            return;
        }
        if (stored.point().sequence() <= feed.decisions().settledSequence()) {
            unchecked.clear(); // an operator may have chosen that state since
        }

        for (Instance instance : List.copyOf(unchecked)) {
            StateVote vote = instance.samples.vote(stored.point());
            if (vote.equals(StateVote.PENDING) || !instance.isTrusted()) {
                continue;
            }
            if (vote.contradicts(stored.digest())) {
                states.quarantine(instance, stored.point(), stored.digest(), () -> unchecked.remove(instance));
            } else {
                unchecked.remove(instance);
            }
        }
    }

    /** Stores the newest finding in the background. It replaces an earlier one, since a state that is still wrong differs there too. */
    void onOutvoted(OutvotedState state) {
        if (!state.equals(unwritten.getAndSet(state))) {
            Daemons.POOL.execute(this::write);
        }
    }

    private synchronized void write() {
        OutvotedState state = unwritten.getAndSet(null);
        if (state == null || isClosed) {
            return;
        }
        try {
            state.write(directory);
        } catch (IOException e) {
            LOG.warn("cannot record an outvoted state; do not restart this node before its rebuild: {}", e.toString());
        }
    }

    /** Finishes any write. */
    public synchronized void close() {
        write();
        isClosed = true;
    }
}
