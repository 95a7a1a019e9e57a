package io.dsfm.ratis.node.upgrade.replica;

import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.jar.JarMachine;
import io.dsfm.ratis.node.instance.Build;
import io.dsfm.ratis.node.instance.MachineStore;
import io.dsfm.ratis.node.upgrade.replica.VersionedReplicas.Maker;
import io.dsfm.ratis.node.upgrade.version.Builds;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One build and its store, which is created on first use because it may start a host process.
 *
 * <p>Threading: any thread; only the replica's thread uses the machines.
 */
final class BuildStore {

    private final Build build;
    private final Maker maker;
    private final Runnable onLost;
    private @Nullable MachineStore store;
    private boolean isClosed;
    private volatile boolean isTransferable;

    BuildStore(Build build, Maker maker, Runnable onLost) {
        this.build = build;
        this.maker = maker;
        this.onLost = onLost;
    }

    Build build() {
        return build;
    }

    StateMachineProvider provider() {
        return build.provider();
    }

    synchronized MachineStore open() throws IOException {
        MachineStore made = store;
        return made == null ? use((MachineStore) maker.make(build)) : made;
    }

    private MachineStore use(MachineStore made) {
        made.onLost(onLost);
        store = made;
        if (isClosed) {
            made.close();
        }
        return made;
    }

    /** Returns a machine in the initial state of a version. In a host process, this invalidates the previous one. */
    StateMachine machine(int version) {
        try {
            StateMachine machine = open().machine();
            onMachine(machine);
            return Builds.at(version, provider(), machine);
        } catch (IOException e) {
            throw new MachineLostException("cannot start a host process: " + e.getMessage(), e);
        }
    }

    /** Notes the capabilities of a machine of this build, which a trial may have created. */
    void onMachine(StateMachine machine) {
        isTransferable = JarMachine.transferable(machine) != null;
    }

    /** Whether the build's machines run in the node and can hand over their state. False until one was created. */
    boolean isTransferable() {
        return isTransferable;
    }

    /** Returns the store, or null if it is not open. */
    synchronized @Nullable MachineStore opened() {
        return store;
    }

    /** Takes over another's store with its host process, unless this one already has a store. */
    void adoptIfUnused(BuildStore other) {
        MachineStore offered = other.detach();
        if (offered != null && !tryUse(offered)) {
            offered.dispose();
        }
    }

    private synchronized boolean tryUse(MachineStore offered) {
        if (store != null) {
            return false;
        }
        use(offered);
        return true;
    }

    /** Takes over another's store with its host process, and disposes of this one's. */
    synchronized void adopt(BuildStore other) {
        dispose();
        adoptIfUnused(other);
    }

    private synchronized @Nullable MachineStore detach() {
        MachineStore made = store;
        store = null;
        return made;
    }

    /** Ends the host process, if any. The next machine gets a new one. */
    void dispose() {
        MachineStore made = detach();
        if (made != null) {
            made.dispose();
        }
    }

    synchronized void close() {
        isClosed = true;
        if (store != null) {
            store.close();
        }
    }
}
