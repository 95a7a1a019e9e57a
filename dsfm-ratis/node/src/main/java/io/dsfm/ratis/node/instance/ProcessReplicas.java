package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.node.remote.RemoteMachines;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;

/**
 * The {@link ReplicaStore} of an out-of-process instance.
 *
 * <p>Threading: the instance's thread; any thread may call {@link #abandon} and {@link #isLost}.
 */
public final class ProcessReplicas implements MachineStore {

    private final int outputBytesMax;
    private final SnapshotStore store;
    private final StoredReplicas stored;
    private volatile RemoteMachines machines;
    private volatile Runnable onLost = () -> {};
    private volatile boolean isClosed;

    /** Creates a store like {@link StoredReplicas}, whose state machines run in a host process. */
    public ProcessReplicas(RemoteMachines machines, int outputBytesMax, SnapshotStore store) {
        this.machines = machines;
        this.outputBytesMax = outputBytesMax;
        this.store = store;
        this.stored = new StoredReplicas(machines.provider(), () -> this.machines.create(), outputBytesMax, store);
    }

    @Override
    public Replica create() {
        return stored.create();
    }

    @Override
    public StateMachine machine() {
        return stored.machine();
    }

    @Override
    public ProcessReplicas process() {
        return this;
    }

    @Override
    public Replica restore(long index) throws IOException {
        return stored.restore(index);
    }

    @Override
    public boolean isLost() {
        return machines.isLost();
    }

    @Override
    public long processId() {
        return machines.processId();
    }

    @Override
    public void onLost(Runnable lost) {
        onLost = lost;
        machines.onLost(lost);
    }

    @Override
    public void allowMoreTime() {
        machines.allowMoreTime();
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

    @Override
    public void abandon(String why) {
        machines.abandon(why);
    }

    @Override
    public void close() {
        isClosed = true;
        machines.close();
    }

    @Override
    public void dispose() {
        machines.dispose();
    }
}
