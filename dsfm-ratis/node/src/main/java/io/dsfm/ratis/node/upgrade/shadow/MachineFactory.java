package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.application.host.RemoteMachines;
import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.MachineSource;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Creates the successive state machines of one build for a shadow. They run either in a host process or in the node,
 * where each has its own thread.
 *
 * <p>Threading: one thread creates and uses the machines; any thread may close the factory or ask about the process.
 */
final class MachineFactory {

    private final InstanceProfile profile;
    private final MachineSource source;
    private final Duration timeout;
    private final @Nullable RemoteMachines processes;
    private volatile @Nullable ThreadedMachine threaded;
    private volatile boolean isClosed;

    /** Starts the host process, if the build has one, without waiting for it. */
    MachineFactory(Build build, NodeConfig config) throws IOException {
        this.profile = build.profile();
        this.source = new MachineSource(build);
        this.timeout = config.arbiter().stall();
        this.processes = profile.process() == null ? null : RemoteMachines.of(build, config);
    }

    /**
     * Returns a state machine in its initial state, and invalidates the previous one.
     *
     * @throws MachineLostException if no further machine can be created
     */
    StateMachine create() {
        if (processes != null) {
            return processes.create();
        }
        ThreadedMachine before = threaded;
        if (before != null) {
            before.close();
            before.awaitClosed();
            if (before.isHanging()) {
                throw new MachineLostException("the state machine hangs and occupies a core until the node restarts;"
                        + " run it out of process");
            }
            source.release(); // the next machine gets the same classes, unless the last one is still running
        }
        if (isClosed) {
            throw new MachineLostException("the node is shutting down");
        }
        ThreadedMachine next = new ThreadedMachine(profile.label(), timeout);
        threaded = next;

        return next.begin(source::create);
    }

    /** Returns the host's heap usage in percent. Only for the thread that uses the machines. */
    int heapPercent() {
        return processes == null ? 0 : processes.heapPercent();
    }

    /** Returns the pid of the host process, or 0 if there is none. */
    long processId() {
        return processes == null ? 0 : processes.processId();
    }

    long cpuMillis() {
        long pid = processId();
        return pid == 0
                ? 0
                : ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .map(Duration::toMillis)
                        .orElse(0L);
    }

    /** Stops the current machine and prevents new ones. */
    void close() {
        isClosed = true;
        if (processes != null) {
            processes.close();
        }
        ThreadedMachine last = threaded;
        if (last != null) {
            last.close();
        }
    }

    /** Closes the factory and frees the shared memory. Only for the thread that used the machines. */
    void dispose() {
        close();
        if (processes != null) {
            processes.dispose();
        }
        ThreadedMachine last = threaded;
        if (last != null) {
            last.awaitClosed();
        }
        source.release();
    }
}
