package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.node.instance.ProcessReplicas;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One build and its host process, if it has one, which starts on first use.
 *
 * <p>Threading: any thread; only the replica's thread uses the machines.
 */
final class BuildStore {

    private final Build build;
    private final NodeConfig config;
    private final SnapshotStore snapshots;
    private final Runnable onLost;
    private @Nullable ProcessReplicas process;
    private boolean isClosed;
    private volatile boolean isTransferable;

    BuildStore(Build build, NodeConfig config, SnapshotStore snapshots, Runnable onLost) {
        this.build = build;
        this.config = config;
        this.snapshots = snapshots;
        this.onLost = onLost;
    }

    Build build() {
        return build;
    }

    StateMachineProvider provider() {
        return build.provider();
    }

    /** Starts the host process unless it is running. Returns null if the build runs in the node. */
    synchronized @Nullable ProcessReplicas open() throws IOException {
        if (process == null && build.profile().process() != null) {
            tryUse(ProcessReplicas.start(build, config, snapshots));
        }
        return process;
    }

    /** Returns a machine in the initial state of a version. In a host process, this invalidates the previous one. */
    StateMachine machine(int version) {
        try {
            ProcessReplicas host = open();
            StateMachine machine =
                    host == null ? provider().create(build.profile().settings()) : host.machine();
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

    /** Returns the process, or null if it is not open. */
    synchronized @Nullable ProcessReplicas opened() {
        return process;
    }

    /** Takes over another's host process, unless this one already has one. */
    void adoptIfUnused(BuildStore other) {
        ProcessReplicas offered = other.detach();
        if (offered != null && !tryUse(offered)) {
            offered.dispose();
        }
    }

    private synchronized boolean tryUse(ProcessReplicas offered) {
        if (process != null) {
            return false;
        }
        offered.onLost(onLost);
        process = offered;
        if (isClosed) {
            offered.close();
        }
        return true;
    }

    /** Takes over another's host process, and disposes of this one's. */
    synchronized void adopt(BuildStore other) {
        dispose();
        adoptIfUnused(other);
    }

    private synchronized @Nullable ProcessReplicas detach() {
        ProcessReplicas made = process;
        process = null;
        return made;
    }

    /** Ends the host process, if any. The next machine gets a new one. */
    void dispose() {
        ProcessReplicas made = detach();
        if (made != null) {
            made.dispose();
        }
    }

    synchronized void close() {
        isClosed = true;
        if (process != null) {
            process.close();
        }
    }
}
