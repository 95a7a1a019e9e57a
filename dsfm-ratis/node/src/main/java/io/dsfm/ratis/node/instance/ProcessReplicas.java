package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.application.host.RemoteMachines;
import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StateDigests;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.util.List;

/**
 * The host process of an out-of-process build, which a standby process can replace.
 *
 * <p>Threading: the instance's thread; any thread may call {@link #abandon} and {@link #close}.
 */
public final class ProcessReplicas {

    private final int outputBytesMax;
    private final SnapshotStore store;

    private volatile RemoteMachines machines;
    private volatile Runnable onLost = () -> {};
    private volatile boolean isClosed;

    private ProcessReplicas(RemoteMachines machines, int outputBytesMax, SnapshotStore store) {
        this.machines = machines;
        this.outputBytesMax = outputBytesMax;
        this.store = store;
    }

    /** Starts the process without waiting for it. */
    public static ProcessReplicas start(Build build, NodeConfig config, SnapshotStore store) throws IOException {
        return new ProcessReplicas(
                RemoteMachines.of(build, config), config.limits().outputBytes(), store);
    }

    /** Returns a state machine in its initial state, and invalidates the previous one. */
    public StateMachine machine() {
        return machines.create();
    }

    /** Restores the newest snapshot at or below {@code index}, if there is one. */
    Replica restore(long index) throws IOException {
        Replica replica = new ProviderVersions(List.of(machines.provider()), build -> machine())
                .replica(machines.provider().specificationVersion(), outputBytesMax, store.newKeyFile());
        replica.digests(StateDigests.NONE); // until an instance attaches it
        try {
            SnapshotName newest = store.newestThrough(index);
            if (newest != null) {
                SnapshotFile.read(newest.file(), store.identity(), replica::restoreSnapshot);
            }
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }

    public void onLost(Runnable lost) {
        onLost = lost;
        machines.onLost(lost);
    }

    RemoteMachines machines() {
        return machines;
    }

    /** Starts a second process that can take over from this store's. */
    ProcessReplicas standby() throws IOException {
        return new ProcessReplicas(machines.another(), outputBytesMax, store);
    }

    /** Switches to the standby's process and kills the previous one. */
    void adopt(ProcessReplicas standby) {
        RemoteMachines before = machines;
        machines = standby.machines;
        machines.onLost(onLost);
        before.dispose();
        if (isClosed) { // a concurrent close may have seen only the previous process
            machines.close();
        }
    }

    public void abandon(String why) {
        machines.abandon(why);
    }

    public void close() {
        isClosed = true;
        machines.close();
    }

    public void dispose() {
        machines.dispose();
    }
}
