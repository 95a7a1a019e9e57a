package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.MachineSource;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.node.instance.ProcessReplicas;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineDirectories;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One instance's build, with its copy of the classes or its host process. It gets either on first use.
 *
 * <p>Threading: any thread; only the replica's thread uses the machines.
 */
final class BuildStore {

    private final Build build;
    private final NodeConfig config;
    private final SnapshotStore snapshots;
    private final Runnable onLost;
    private final MachineSource source;
    private final MachineDirectories.Source directories;
    private @Nullable ProcessReplicas process;
    private boolean isClosed;
    private volatile boolean isTransferable;

    BuildStore(Build build, NodeConfig config, SnapshotStore snapshots, Runnable onLost) {
        this.build = build;
        this.config = config;
        this.snapshots = snapshots;
        this.onLost = onLost;
        this.source = new MachineSource(build);
        this.directories = MachineDirectories.in(DataDirectory.machinesIn(config.dataDirectory()));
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
                    host == null ? MachineDirectories.using(directories, source::create) : host.machine();
            noteCapabilities(machine);
            return Builds.at(version, provider(), machine);
        } catch (IOException e) {
            throw new MachineLostException("cannot start a host process: " + e.getMessage(), e);
        }
    }

    /** Continues with a machine of this build, which a trial may have created. */
    void onMachine(StateMachine machine) {
        source.adopt(machine);
        noteCapabilities(machine);
    }

    /** Gives up the classes, but not the host process. */
    void releaseClasses() {
        source.release();
    }

    private void noteCapabilities(StateMachine machine) {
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

    /** Like {@link #dispose}, on the thread of an instance that continues with another build. */
    void retire() {
        source.retire();
        dispose();
    }

    /** Gives up the classes, and ends the host process, if any. The next machine gets a new process. */
    void dispose() {
        source.release();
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
