package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds a new replica for a stopped instance: its standby's, or one restored from a snapshot.
 *
 * <p>Threading: the instance's thread.
 */
final class Rebuilder {

    /** Stands for an index when no entry was being executed. */
    static final long IDLE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Rebuilder.class);

    private final ReplicaStore store;
    private final EntryFeed feed;
    private final InstanceLife life;
    private final ProcessReplacement replacement;
    private final RateLimitedWarning warning = new RateLimitedWarning();

    /** The entry that was being executed when the host process was last lost. */
    private long lostAtIndex = IDLE;

    Rebuilder(ReplicaStore store, EntryFeed feed, InstanceLife life, ProcessReplacement replacement) {
        this.store = store;
        this.feed = feed;
        this.life = life;
        this.replacement = replacement;
    }

    /**
     * Handles the loss of the host process. Normally the instance may be rebuilt from any snapshot. If the process is
     * lost twice at the same entry, or in an entry in which it has stalled, that entry probably crashes or hangs it. The rebuild
     * then needs a snapshot from an instance that got past the entry. Without such an instance, assumes that the entry is just
     * slow and raises the timeout.
     *
     * @param isNeeded whether the node cannot produce results without this instance
     * @return the index that the snapshot must reach, or {@link InstanceLife#SOUND} for any snapshot
     */
    long onLost(long atIndex, long lastIndex, boolean isNeeded) {
        boolean isWrong = life.isFoundWrong();
        boolean isEntryToBlame =
                atIndex != IDLE && (atIndex == lostAtIndex || life.isDistrustedFor(QuarantineReason.STALLED));
        if (isEntryToBlame && isNeeded) {
            store.allowMoreTime();
        }
        lostAtIndex = atIndex;
        return isWrong || isEntryToBlame && !isNeeded ? lastIndex : InstanceLife.SOUND;
    }

    /** Returns the new replica, or null if the instance must try again later. */
    @Nullable
    Replica tryRestore(Instance instance) {
        if (life.unsoundThrough() != InstanceLife.SOUND) {
            replacement.cancel(); // the standby may have the same bug
        }
        if (replacement.isInProgress()) {
            return null; // the standby wakes this thread when it is done
        }
        life.onRebuildTried();
        try {
            Replica standby = replacement.inherit();
            return standby == null ? store.restore(feed.committed().index()) : standby;
        } catch (VersionException e) {
            throw e; // the instance reports it
        } catch (IOException | RuntimeException | Error e) {
            if (e instanceof MachineLostException) {
                store.allowMoreTime();
            } else {
                life.onFailed();
            }
            // The snapshot may have been pruned. The next attempt finds the newer one.
            String text = "instance rebuild failed, will retry: instance=" + instance + ", " + e;
            warning.log(LOG, Level.WARN, "not rebuilt", text);
            return null;
        }
    }
}
