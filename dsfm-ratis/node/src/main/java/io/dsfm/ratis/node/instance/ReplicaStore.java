package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.replica.Replica;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Creates and restores an instance's replicas. The default methods suit a single version that runs in the node's
 * process.
 *
 * <p>Threading: the instance's thread, unless noted otherwise.
 */
public interface ReplicaStore {

    /**
     * Returns a replica in the initial state, and invalidates and closes earlier ones.
     *
     * @throws MachineLostException if its host process failed
     */
    Replica create();

    /**
     * Returns a replica restored from the newest snapshot at or below {@code index}, or in the initial state if there
     * is none.
     */
    Replica restore(long index) throws IOException;

    /** Like {@link #restore(long)}, and runs {@code onStep} for each read, so that a long restore is not taken for a hang. */
    default Replica restore(long index, Runnable onStep) throws IOException {
        return restore(index);
    }

    /** Notes that the current replica has restored this file. Any thread. */
    default void onRestored(Path snapshot) {}

    /** Notes that the current replica, and every other on this node, has failed on this intact file. Any thread. */
    default void onRefused(Path snapshot) {}

    /** Returns an independent store with the same builds, which the caller disposes of; or null. Any thread. */
    default @Nullable ReplicaStore spare() {
        return null;
    }

    /** Whether the current replica's host process has exited. */
    default boolean isLost() {
        ProcessReplicas host = process();
        return host != null && host.machines().isLost();
    }

    /** Returns the pid of the host process, or 0 if there is none. */
    default long processId() {
        ProcessReplicas host = process();
        return host == null ? 0 : host.machines().processId();
    }

    /** Returns the store of the host process, or null if there is none. */
    default @Nullable ProcessReplicas process() {
        return null;
    }

    /** Returns the build that the replica currently runs, or null if the store has only one. */
    default @Nullable Build build() {
        return null;
    }

    /** Makes a replica that a standby process has built continue as one of this store's. */
    default void attach(Replica replica) {}

    /** Leaves the closing of the latest replica to whoever still uses it. */
    default void forgetLatest() {}

    /**
     * Corrects the version of the initial state, after the log turned out to start with another one.
     *
     * @return false if that version is not installed, or the version was corrected before
     */
    default boolean tryBeginWith(int version) {
        return false;
    }

    /**
     * Doubles the timeout of later replicas if the current one was killed for timing out, since it may just have been
     * slow.
     */
    default void allowMoreTime() {
        ProcessReplicas host = process();
        if (host != null) {
            host.machines().allowMoreTime();
        }
    }

    /** Sets a callback that runs, on any thread, whenever a host process exits. */
    default void onLost(Runnable lost) {}

    /**
     * Kills the current replica's host process, if any. A caller that is blocked on it gets a
     * {@link MachineLostException}. Any thread.
     */
    default void abandon(String why) {}

    /** Like {@link #abandon}, permanently, at node shutdown. Any thread. */
    default void close() {}

    /** Frees all resources. Called by the thread that used the replicas. */
    default void dispose() {}
}
