package io.dsfm.ratis.application.host;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.HangDetector;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running host process and the link to it.
 *
 * <p>Threading: the instance's thread uses {@link #link}, a watchdog thread monitors the process, and any thread may
 * call {@link #kill}.
 *
 * <p>Failure: a process that does not respond within the timeout is killed, which unblocks the caller with an
 * {@link IOException}. For a shadow, time spent waiting for a CPU does not count; see {@link HangDetector}.
 */
final class HostProcess {

    /** The timeout for the handshake. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    /** The minimum timeout for operations on the whole state, such as a restore. */
    private static final Duration STATE_TIMEOUT_MIN = Duration.ofMinutes(1);

    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private static final Logger LOG = LoggerFactory.getLogger(HostProcess.class);
    private static final long PERIOD_MILLIS = 50;

    private final Process process;
    private final HostConnector connector;
    private final String label;
    private final boolean isShadow;
    private final Runnable onEnd;
    private volatile Duration timeout = START_TIMEOUT;
    private volatile boolean isKilled;
    private volatile boolean hasTimedOut;
    /** Confined to the instance's thread. */
    private boolean isUnmapped;

    volatile boolean offersBackgroundWork;
    volatile boolean acceptsHistoryLost;
    volatile boolean acceptsOutputLimit;
    private volatile boolean acceptsReplayFlag;
    private volatile boolean acceptsCallers;
    private volatile String why = "it exited unexpectedly";

    private HostProcess(Process process, InstanceProfile profile, Runnable onEnd) {
        this.process = process;
        this.connector = new HostConnector(process.getInputStream(), process.getOutputStream());
        this.label = profile.label();
        this.isShadow = profile.isShadow();
        this.onEnd = onEnd;
    }

    /**
     * Starts a process without waiting for it.
     *
     * @param onEnd called by the watchdog thread when the process has exited
     */
    static HostProcess start(InstanceProfile profile, ProcessOptions options, Runnable onEnd) throws IOException {
        return start(profile, HostCommand.of(options, profile.isShadow()), onEnd);
    }

    static HostProcess start(InstanceProfile profile, List<String> command, Runnable onEnd) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        HostProcess host = new HostProcess(process, profile, onEnd);
        Daemons.start("process-" + profile.label(), host::watch);
        return host;
    }

    Map<String, String> handshake(Handshake handshake) throws IOException {
        Message message = connector.handshake(handshake);
        if (message.type() == MessageType.FAILED) {
            throw new IOException(message.readText());
        }
        if (message.type() != MessageType.WELCOME) {
            throw new IOException("unexpected response to the handshake: type=" + message.type());
        }
        Map<String, String> welcome = message.readPairs();
        connector.switchOver(welcome, !isShadow);
        acceptsReplayFlag = Boolean.parseBoolean(welcome.get(Handshake.REPLAY_FLAG));
        offersBackgroundWork = Boolean.parseBoolean(welcome.get(Handshake.BACKGROUND_WORK));
        acceptsHistoryLost = Boolean.parseBoolean(welcome.get(Handshake.HISTORY_LOST));
        acceptsOutputLimit = Boolean.parseBoolean(welcome.get(Handshake.OUTPUT_LIMIT));
        acceptsCallers = Boolean.parseBoolean(welcome.get(Handshake.CALLERS));
        return welcome;
    }

    /** Whether the host asked to be told which inputs are replayed. */
    boolean acceptsReplayFlag() {
        return acceptsReplayFlag;
    }

    boolean accepts(String caller) {
        return !caller.isEmpty() && acceptsCallers;
    }

    Link link() {
        return connector.link();
    }

    /** Frees the shared memory, after which the link must not be used. Only for the link's thread. */
    void unmap() {
        isUnmapped = true;
        connector.unmap();
    }

    boolean isUnmapped() {
        return isUnmapped;
    }

    /** Sets how long the node waits for the host from now on. */
    void timeout(Duration limit) {
        timeout = limit;
    }

    /**
     * Returns the timeout for an operation on the whole state. A shadow has none: nothing waits for it, and a new
     * process would only start the same work over.
     */
    Duration stateTimeout(Duration inputTimeout) {
        if (isShadow) {
            return UNLIMITED;
        }
        return inputTimeout.compareTo(STATE_TIMEOUT_MIN) > 0 ? inputTimeout : STATE_TIMEOUT_MIN;
    }

    /** Whether the process was killed for not responding in time. */
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** Returns the host's heap usage in percent, or 0 if unknown. Only for the link's thread. */
    int heapPercent() {
        return connector.heapPercent();
    }

    HeapUsage liveHeap() {
        return connector.liveHeap();
    }

    boolean isShadow() {
        return isShadow;
    }

    boolean isAlive() {
        return !isKilled && process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    /** Kills the process and its descendants. */
    void kill(String reason) {
        if (!isKilled) {
            why = process.isAlive() ? reason : why;
            isKilled = true;
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private void watch() {
        Link seenLink = null;
        long seen = 0;
        long waitedNanos = 0;
        HangDetector detector = null;
        long lastNanos = System.nanoTime();
        try {
            while (!process.waitFor(PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
                long nowNanos = System.nanoTime();
                // Do not count time during which the node itself was paused.
                long passedNanos = Math.min(nowNanos - lastNanos, 4 * TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS));
                lastNanos = nowNanos;
                Link link = connector.link(); // the link after the handshake counts from 0 again
                long waits = link.waits();
                boolean isWaiting = link.equals(seenLink) && waits == seen && waits % 2 != 0;
                waitedNanos = isWaiting ? waitedNanos + passedNanos : 0;
                seenLink = link;
                seen = waits;
                if (!isWaiting) {
                    detector = null;
                } else if (detector == null) {
                    detector = new HangDetector(timeout.toNanos(), cpuNanos());
                } else if (detector.isHanging(waitedNanos, cpuNanos()) && !isKilled) {
                    hasTimedOut = true;
                    kill("it did not respond for " + timeout.toMillis() + " ms");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connector.link().onEnded();
        Object status = process.isAlive() ? "unknown" : process.exitValue();
        LOG.info("host process exited: instance={}, pid={}, status={}, {}", label, pid(), status, why);
        onEnd.run();
        TemporaryDirectory.deleteAbandonedMachines();
    }

    /** Results wait for other instances, so only a shadow's CPU time matters. */
    long cpuNanos() {
        return isShadow
                ? process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos()
                : 0;
    }

    /**
     * Kills the process after a failed exchange, since the protocol state is unknown, and returns the exception to
     * throw.
     */
    MachineLostException lost(IOException e) {
        boolean isEnd = e instanceof EOFException || !isAlive();
        String reason = isEnd ? why : Objects.toString(e.getMessage(), e.toString());
        kill(reason);
        return new MachineLostException(
                "lost the host process: instance=" + label + ", pid=" + pid() + ", " + reason, e);
    }
}
