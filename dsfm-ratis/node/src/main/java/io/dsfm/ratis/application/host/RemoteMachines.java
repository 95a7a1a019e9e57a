package io.dsfm.ratis.application.host;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Provides the successive state machines of an out-of-process instance. It reuses the host process while it is alive,
 * and starts a new one otherwise.
 *
 * <p>Threading: one thread at a time calls {@link #create}; any thread may call the other methods, unless noted.
 */
public final class RemoteMachines {

    /** A process that exits sooner than this counts as a crash loop. */
    private static final long CRASH_LOOP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int PAUSE_DOUBLINGS_MAX = 5;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    /** A stalled instance may only be slow. It keeps its process, and so its state, for this many stall timeouts. */
    private static final int HUNG_STALLS = 3;

    /** A short {@code arbiter.stall} is meant to bound the wait for results, and must not cost a rebuild. */
    private static final Duration HUNG_MIN = Duration.ofSeconds(10);

    private final InstanceProfile profile;
    private final ProcessOptions options;
    private final StateMachineProvider provider;
    private final int outputBytesMax;
    private volatile Duration timeout;
    private volatile Runnable onLost = () -> {};
    private volatile HostProcess process;
    private volatile boolean isClosed;
    private @Nullable RemoteMachine machine;
    private long startedNanos = System.nanoTime();
    private int quickExits;

    /** Starts the first host process without waiting for it. The output limit and the timeout apply to each input. */
    public RemoteMachines(
            InstanceProfile profile,
            ProcessOptions options,
            StateMachineProvider provider,
            int outputBytesMax,
            Duration timeout)
            throws IOException {
        this.profile = profile;
        this.options = options;
        this.provider = provider;
        this.outputBytesMax = outputBytesMax;
        this.timeout = timeout;
        this.process = start();
    }

    /** Starts the host process of an out-of-process build, without waiting for it. */
    public static RemoteMachines of(Build build, NodeConfig config) throws IOException {
        InstanceProfile profile = build.profile();
        int outputBytes = config.limits().outputBytes();
        Duration stall = config.arbiter().stall();
        Duration timeout =
                profile.isShadow() ? stall : Collections.max(List.of(HUNG_MIN, stall.multipliedBy(HUNG_STALLS)));
        return new RemoteMachines(profile, requireNonNull(profile.process()), build.provider(), outputBytes, timeout);
    }

    public void onLost(Runnable lost) {
        onLost = lost;
    }

    private HostProcess start() throws IOException {
        return HostProcess.start(profile, options, () -> onLost.run());
    }

    /**
     * Returns a state machine in its initial state, and invalidates the previous one.
     *
     * @throws MachineLostException if the host cannot be started or does not run the variant
     */
    public StateMachine create() {
        RemoteMachine present = machine;
        if (present != null && process.isAlive()) {
            present.reset();
            return present;
        }
        try {
            if (present != null || !process.isAlive()) {
                dispose();
                backOff();
                startedNanos = System.nanoTime();
                process = start();
            }
            if (isClosed) {
                process.kill("its instance or shadow was stopped");
            }
            RemoteMachine created = handshake(process);
            machine = created;
            return created;
        } catch (IOException e) {
            throw process.lost(e);
        }
    }

    /** Backs off exponentially while the host is in a crash loop. */
    private void backOff() {
        quickExits = System.nanoTime() - startedNanos < CRASH_LOOP_NANOS ? quickExits + 1 : 0;
        long endNanos = System.nanoTime() + (PAUSE_NANOS << Math.min(quickExits, PAUSE_DOUBLINGS_MAX));
        while (quickExits > 1 && !isClosed && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(this, PAUSE_NANOS);
        }
    }

    private RemoteMachine handshake(HostProcess started) throws IOException {
        Path jar = profile.jar();
        Map<String, String> welcome = started.handshake(new Handshake(
                provider.application(),
                profile.variant(),
                profile.settings(),
                Math.max(outputBytesMax, Builds.largestOutputBytes(provider)),
                "",
                jar == null ? "" : jar.toAbsolutePath().toString(),
                /* readsMeasurements= */ true));
        String protocol = welcome.getOrDefault(Handshake.PROTOCOL, "");
        if (!protocol.equals(Integer.toString(Handshake.VERSION))) {
            throw new IOException(
                    "unsupported host protocol version: version=" + protocol + ", accepted: " + Handshake.VERSION);
        }
        String version = welcome.getOrDefault(Handshake.SPECIFICATION, "");
        if (!version.equals(Integer.toString(provider.specificationVersion()))) {
            throw new IOException("the host implements another specification version: version=" + version
                    + ", accepted: " + provider.specificationVersion());
        }
        String oldest = welcome.getOrDefault(Handshake.MIN_SPECIFICATION, version);
        if (!oldest.matches("[0-9]{1,10}") || Long.parseLong(oldest) > provider.minSpecificationVersion()) {
            throw new IOException("the host does not execute the same earlier versions as the application: "
                    + Handshake.MIN_SPECIFICATION + "=" + oldest + ", accepted: " + provider.minSpecificationVersion());
        }
        return Boolean.parseBoolean(welcome.get(Handshake.REVERTIBLE))
                ? new RevertibleRemoteMachine(started, timeout)
                : new RemoteMachine(started, timeout);
    }

    /** If the current host was killed for timing out, doubles the timeout for later ones, until the node restarts. */
    public void allowMoreTime() {
        if (process.hasTimedOut() && timeout.compareTo(TIMEOUT_MAX) < 0) {
            timeout = timeout.multipliedBy(2);
        }
    }

    /** Returns a copy with a newly started host process. */
    public RemoteMachines another() throws IOException {
        return new RemoteMachines(profile, options, provider, outputBytesMax, timeout);
    }

    /** Whether the host has used enough of its heap to be replaced. */
    public boolean isFull() {
        return isFilledTo(options.replaceAtPercent());
    }

    /** Whether the host has also used half of the heap that was still free at the replacement threshold. */
    public boolean isNearlyOutOfMemory() {
        return isFilledTo((options.replaceAtPercent() + 100) / 2);
    }

    private boolean isFilledTo(int percent) {
        return options.replaceAtPercent() != ProcessOptions.NEVER && process.heapPercent() >= percent;
    }

    /** Returns the host's heap usage in percent, or 0 if unknown. Only for the thread that uses the machines. */
    public int heapPercent() {
        return process.heapPercent();
    }

    /** Returns the host's live data, which it measures only once its heap has been three quarters full. */
    public HeapUsage liveHeap() {
        return process.liveHeap();
    }

    public boolean isLost() {
        return !process.isAlive();
    }

    /** Kills the host. The next state machine gets a new one. */
    public void abandon(String why) {
        process.kill(why);
    }

    /** Kills the host and frees the shared memory. Only for the thread that uses the machines. */
    public void dispose() {
        process.kill("it is no longer needed");
        process.unmap();
    }

    /** Kills the host and prevents new ones from running. */
    public void close() {
        isClosed = true;
        process.kill("its instance or shadow was stopped");
    }

    public StateMachineProvider provider() {
        return provider;
    }

    public long processId() {
        return process.pid();
    }
}
