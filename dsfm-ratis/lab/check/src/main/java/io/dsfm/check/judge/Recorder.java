package io.dsfm.check.judge;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StateDigests;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Replays the log once, and records a {@link Transcript}. Unlike a restore, it continues if the outputs differ from the
 * released results, since the differences are what a check looks for.
 *
 * <p>Threading: single use. The replay has a thread of its own, which is abandoned if the application hangs or exits.
 */
final class Recorder implements EntryListener {

    private static final long POLL_MILLIS = 200;
    /** As much as a call has on a node. */
    private static final long STACK_BYTES = 32 << 20;

    private final Logs.Log log;
    private final List<StateMachineProvider> builds;
    private final Probe probe;
    /** The queries that are still to be asked, by the earliest sequence that they could have seen. */
    private final Queue<QueryWindow> queries;

    private final List<Transcript.Step> steps = Collections.synchronizedList(new ArrayList<>());
    private final List<Transcript.Answer> answers = Collections.synchronizedList(new ArrayList<>());
    /** The requests of the current entry that have no outcome yet. */
    private final Deque<ReplayedInput> requests = new ArrayDeque<>();
    /** For each timer, the input that set it. */
    private final Map<Long, ReplayedInput> timerOrigins = new HashMap<>();

    private Replica replica;
    private long mismatchSequence;
    private int version;
    private Transcript.@Nullable Switch versionSwitch;
    /** What led to the current state, or the query that is running on it. */
    private Subject current = new Subject.Start();
    /** The timer that is due first, which is the one that has failed if a timer has no step. */
    private long nextTimerId;

    /** Counts the calls into the application that have returned. Reading it also publishes the fields above. */
    private final AtomicLong progress = new AtomicLong();

    @SuppressWarnings("NullAway.Init") // the replica is created on the replay's thread
    Recorder(Logs.Log log, List<StateMachineProvider> builds, List<QueryWindow> queries, Probe probe) {
        this.log = log;
        this.builds = builds;
        this.queries = new ArrayDeque<>(queries);
        this.probe = probe;
    }

    /** Replays the log. A call that takes longer than {@code callTimeout} counts as a hang. */
    Transcript run(Duration callTimeout) throws IOException, InterruptedException {
        FutureTask<Optional<Transcript.Stop>> replay = new FutureTask<>(this::replay);
        Thread thread = new Thread(null, replay, "check-replay", STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        long lastProgress = progress.get();
        long deadline = System.nanoTime() + callTimeout.toNanos();
        while (true) {
            try {
                return transcript(replay.get(POLL_MILLIS, TimeUnit.MILLISECONDS).orElse(null));
            } catch (TimeoutException e) {
                if (progress.get() != lastProgress) {
                    lastProgress = progress.get();
                    deadline = System.nanoTime() + callTimeout.toNanos();
                    continue;
                }
                StackTraceElement[] stack = thread.getStackTrace();
                String where = ApplicationFrames.innermost(stack);
                if (ApplicationFrames.isExiting(stack)) {
                    return transcript(stop(Transcript.Cause.EXCEPTION, "System.exit" + where));
                }
                if (System.nanoTime() - deadline > 0) {
                    return transcript(
                            stop(Transcript.Cause.HANG, "no return within " + callTimeout.toSeconds() + " s" + where));
                }
            } catch (java.util.concurrent.ExecutionException e) {
                if (e.getCause() instanceof RuntimeException unchecked) {
                    throw unchecked;
                }
                throw new IOException("cannot replay the log: " + e.getCause(), e.getCause());
            }
        }
    }

    private Transcript transcript(Transcript.@Nullable Stop stop) {
        return new Transcript(List.copyOf(steps), List.copyOf(answers), versionSwitch, stop, mismatchSequence);
    }

    private Optional<Transcript.Stop> replay() throws IOException, ConfigException, DamagedDataException {
        try (History history = log.open();
                Replica created = new ProviderVersions(builds)
                        .replica(
                                history.identity().specificationVersion(),
                                ReplayEngine.OUTPUT_BYTES_MAX,
                                KeyStorage.HEAP)) {
            replica = created;
            replica.digests(StateDigests.NONE);
            history.readSnapshot(replica::restoreSnapshot);
            if (replica.sequence() > 0) {
                throw new IOException("the node has deleted the start of its log: sequence=" + replica.sequence());
            }
            try {
                onState(new Subject.Start());
                new ReplayEngine(history, RestorePoint.END, ReplayEngine.Extent.ALL)
                        .add(replica, this)
                        .run();
                return Optional.empty();
            } catch (ExecutionException | Probe.Found e) {
                return Optional.of(stop(e));
            }
        }
    }

    private Transcript.Stop stop(RuntimeException thrown) {
        // The replica wraps whatever its listener throws, as if the state machine had thrown it.
        Throwable cause = thrown instanceof ExecutionException ? Objects.requireNonNull(thrown.getCause()) : thrown;
        if (cause instanceof Probe.Found) {
            return stop(Transcript.Cause.PROBE, String.valueOf(cause.getMessage()));
        }
        return stop(Transcript.Cause.EXCEPTION, ApplicationFrames.describe(cause));
    }

    private Transcript.Stop stop(Transcript.Cause cause, String description) {
        long sequence = replica == null ? 0 : replica.sequence();
        return new Transcript.Stop(cause, sequence, sequence > steps.size() ? begun() : current, description);
    }

    /** Returns the input or timer that the replica has begun, and that has no step yet. */
    private Subject begun() {
        boolean isTimer = replica.context().clientId() == InputContext.NO_CLIENT;
        return isTimer ? timer(nextTimerId) : new Subject.Request(requests.element());
    }

    private Subject timer(long id) {
        return new Subject.Timer(id, timerOrigins.get(id));
    }

    @Override
    public void beforeEntry(InputBatch entry) {
        if (replica.version() != version) {
            versionSwitch = new Transcript.Switch(replica.sequence(), replica.version(), replica.resultDigest());
            onState(new Subject.Migration(replica.version()));
        }
        requests.clear();
        ReplayedInput.requests(entry).forEachRemaining(requests::add);
        if (entry.versionBefore() == Versions.ANY) {
            probe.beforeEntry(replica, entry);
        }
        progress.incrementAndGet();
    }

    @Override
    public void onOutcome(Outcome outcome) {
        boolean isTimer = outcome.clientId() == InputContext.NO_CLIENT;
        boolean isStep = outcome.kind() == OutcomeKind.EXECUTED || outcome.kind() == OutcomeKind.TIMER_FIRED;
        Subject subject = isTimer ? timer(outcome.number()) : new Subject.Request(requests.element());
        if (isStep) {
            Response response = Objects.requireNonNull(outcome.response());
            Throwable fallbackCause = outcome.isFallback() ? replica.fallbackCause() : null;
            steps.add(new Transcript.Step(
                    response.sequence(),
                    subject,
                    response.output(),
                    replica.lastSentCalls(),
                    replica.resultDigest(),
                    fallbackCause));
            noteTimers(subject, response.output());
            current = subject;
            probe.onOutput(replica, subject, response.output());
        }
        if (!isTimer) {
            requests.remove();
        }
        if (isStep) {
            onState(subject);
        }
    }

    private void noteTimers(Subject subject, byte[] output) {
        ReplayedInput origin =
                subject instanceof Subject.Request request ? request.input() : ((Subject.Timer) subject).origin();
        for (TimerChange change : OutputParts.read(output).timers()) {
            if (change.isScheduled() && origin != null) {
                timerOrigins.put(change.timerId(), origin);
            }
        }
    }

    private void onState(Subject cause) {
        current = cause;
        version = replica.version();
        nextTimerId = replica.nextTimer().timerId();
        progress.incrementAndGet();
        probe.onState(replica);
        probe.after(cause);
        while (!queries.isEmpty() && queries.element().firstSequence() <= replica.sequence()) {
            QueryWindow window = queries.remove();
            current = new Subject.Query(window.query());
            progress.incrementAndGet();
            answers.add(new Transcript.Answer(window.query(), replica.sequence(), window.ask(replica)));
            probe.after(current);
        }
        current = cause;
    }

    @Override
    public void onMismatch(CheckpointMismatch mismatch) {
        if (mismatchSequence == 0) {
            mismatchSequence = mismatch.sequence();
        }
    }
}
