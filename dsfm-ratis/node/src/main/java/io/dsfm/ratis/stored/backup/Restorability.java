package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.raft.storage.SnapshotName;
import java.util.OptionalLong;

/**
 * What a node knows about whether its snapshots restore.
 *
 * <p>Threading: any thread that may block.
 */
public interface Restorability {

    /** For the data of a node that is not running. */
    Restorability UNKNOWN = new Restorability() {};

    /** Waits a few seconds at most for a check of the newest snapshot. */
    default void awaitCheck() {}

    default boolean isKnown(SnapshotName snapshot) {
        return false;
    }

    /** If a later snapshot has failed to restore, returns the last state that is known to: a snapshot's index, or -1. */
    default OptionalLong fallbackIndex() {
        return OptionalLong.empty();
    }
}
