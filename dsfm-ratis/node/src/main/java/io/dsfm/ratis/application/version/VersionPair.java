package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.version.Verdicts.Call;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StateDigests;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a log on the group's current (earlier) version and compares a later version on every input. After a
 * difference, the later version is restored from the earlier one's state, so that one difference does not cause more.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: any failure of the later version is a finding. A failure of the earlier version propagates as
 * {@link io.dsfm.ratis.core.base.machine.ExecutionException} or {@link MachineLostException}. A {@link VersionException} means that
 * the group has switched to another version. The pair is unusable after any of these exceptions.
 */
public final class VersionPair implements AutoCloseable {

    private static final long RETRY_NANOS_MIN = 500_000_000L;
    private static final long RETRY_NANOS_MAX = 60_000_000_000L;

    private final ComparedVersions versions;
    private final DeclaredIntents intents;
    private final PairedMachine machine;
    private final Replica replica;
    private final Supplier<StateMachine> later;
    private final Verdicts verdicts;
    private final LongSupplier nanoClock;
    /** Inputs through this sequence were compared in an earlier run. */
    private long comparedThrough;

    private boolean isStale = true;
    private long retryNanos;
    private long backoffNanos;

    /**
     * Creates a pair that records its findings.
     *
     * @param earlier a new machine of the baseline build; the pair closes it, and the later version's machines
     * @param later creates machines of the later version in their initial state
     * @param newKinds receives each new kind of difference, with a recording of the inputs that led to it
     * @param nanoClock times the backoff between attempts to restore the later version
     */
    public VersionPair(
            ComparedVersions versions,
            StateMachine earlier,
            Supplier<StateMachine> later,
            int outputBytesMax,
            KeyStorage keys,
            Findings findings,
            BiConsumer<String, List<String>> newKinds,
            LongSupplier nanoClock) {
        this(versions, earlier, later, outputBytesMax, keys, new FindingsRecorder(findings, newKinds), nanoClock);
    }

    /** Creates a pair that only reports its verdicts. */
    public VersionPair(
            ComparedVersions versions,
            StateMachine earlier,
            Supplier<StateMachine> later,
            int outputBytesMax,
            KeyStorage keys,
            Verdicts verdicts,
            LongSupplier nanoClock) {
        this.versions = versions;
        this.intents = new DeclaredIntents(versions);
        this.machine = new PairedMachine(
                Builds.at(versions.earlierVersion(), versions.earlier(), earlier),
                versions.laterVersion(),
                versions.later().outputBytes(versions.laterVersion()));
        this.replica = new Replica(
                machine, versions.earlierVersion(), new NoVersionChanges(versions.earlier()), outputBytesMax, keys);
        replica.digests(StateDigests.NONE);
        this.later = later;
        this.verdicts = verdicts;
        this.nanoClock = nanoClock;
        this.retryNanos = nanoClock.getAsLong();
    }

    /**
     * Refuses all version changes. If the log later shows that a change took effect, the replica throws
     * {@link VersionException}.
     */
    private record NoVersionChanges(StateMachineProvider build) implements Versions {
        @Override
        public int outputBytes(int version) {
            return build.outputBytes(version);
        }

        @Override
        public StateMachine create(int version) {
            throw new VersionException(version);
        }

        @Override
        public StateMachine convert(StateMachine present, int from, int to) throws IOException {
            throw new IOException("a comparison does not change versions");
        }
    }

    /** Returns the replica of the earlier version, which tracks the group's state. */
    public Replica replica() {
        return replica;
    }

    /**
     * Call after restoring the replica from a snapshot. The later version gets that state before the next comparison.
     *
     * @param alreadyCompared the last sequence compared in an earlier run; 0 for none
     */
    public void onRestored(long alreadyCompared) {
        dropLater();
        isStale = true;
        comparedThrough = alreadyCompared;
        verdicts.onStart(replica.sequence(), alreadyCompared);
    }

    /**
     * Executes an entry, and returns the first checkpoint that the earlier version's outputs do not match, or null. A caller
     * that feeds the {@link #replica} itself calls {@link #restoreIfStale} and {@link #onOutcome} instead.
     */
    public @Nullable CheckpointMismatch execute(InputBatch batch) {
        restoreIfStale();
        return replica.execute(batch, this::onOutcome);
    }

    /** Like {@link #execute}, but throws if the earlier version's outputs do not match a checkpoint. */
    public void executeReleased(InputBatch batch) throws IOException {
        CheckpointMismatch mismatch = execute(batch);
        if (mismatch != null) {
            throw new IOException(
                    "the baseline's outputs differ from the group's released results: sequence=" + mismatch.sequence());
        }
    }

    public Comparison.Progress progress() {
        return new Comparison.Progress(replica.lastIndex(), replica.sequence());
    }

    public boolean isComparing() {
        return machine.second() != null;
    }

    private boolean isBackingOff() {
        return nanoClock.getAsLong() - retryNanos < 0;
    }

    /** Gives the later version the earlier one's state, if it needs that and no backoff is pending. Precedes each entry. */
    public void restoreIfStale() {
        boolean isWanted = isStale && replica.sequence() >= comparedThrough;
        if (!isWanted || isBackingOff()) {
            return;
        }
        verdicts.onRestoring();
        StateMachine next = machine.second();
        machine.second(null);
        try {
            next = next == null ? later.get() : next;
            StateTransfer.run(
                    machine.first(), versions.earlierVersion(), versions.later(), next, versions.laterVersion());
            machine.finishBackgroundWork(next, replica.context());
            machine.second(next);
            isStale = false;
            backoffNanos = 0;
            verdicts.onRestored();
        } catch (StateTransfer.SourceException e) {
            throw new MachineLostException("cannot snapshot the earlier version: " + e.getMessage(), e);
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError | StackOverflowError e) {
            backoffNanos = Math.min(Math.max(2 * backoffNanos, RETRY_NANOS_MIN), RETRY_NANOS_MAX);
            retryNanos = nanoClock.getAsLong() + backoffNanos;
            verdicts.onStalled("cannot restore the state of version " + versions.earlierVersion() + ": "
                    + RestoreFailure.describe(e));
        } finally {
            if (!isComparing()) {
                Machines.close(next);
            }
        }
    }

    private void dropLater() {
        Machines.close(machine.second());
        machine.second(null);
    }

    /** Closes both versions' machines. Call it once. */
    @Override
    public void close() {
        dropLater();
        Machines.close(machine.first());
        replica.close();
    }

    /** Compares the versions on the outcome that the replica is delivering. */
    public void onOutcome(Outcome outcome) {
        boolean isBackgroundStep = outcome.kind() == OutcomeKind.TIMER_FIRED && machine.wasStep();
        if (!outcome.isNewResult() || isBackgroundStep) {
            return;
        }
        Response answer = Objects.requireNonNull(outcome.response());
        PairedMachine.Call last = machine.last();
        if (last == null) {
            verdicts.onSkipped(answer.sequence());
            restoreIfStale();
            return;
        }
        Call call = new Call(
                answer.index(),
                answer.sequence(),
                answer.timestampNanos(),
                outcome.clientId(),
                last.context().caller(),
                outcome.number(),
                last.input(),
                answer.output(),
                replica.lastSentCalls());
        verdicts.onCall(call);
        compare(call, outcome.isFallback(), machine.mirror(last));
    }

    /** Gives the verdict on a call. {@code isFallback} refers to the earlier version's output. */
    private void compare(Call call, boolean isFallback, PairedMachine.Execution execution) {
        byte[] output = execution.output();
        Throwable thrown = execution.thrown();
        boolean isFix = isFallback && thrown == null;
        if (output == null) {
            verdicts.onThrown(Objects.requireNonNull(thrown));
            dropLater(); // so that a new machine is created
            resetLater();
        } else if (thrown != null && !isFallback) {
            verdicts.onFallback(thrown);
            resetLater();
        } else if (!Arrays.equals(output, call.output())) {
            onDifference(call, output, execution.sentCalls(), isFix);
        } else {
            verdicts.onSame();
            if (isFix) { // a timer can change the state without any output
                resetLater();
            }
        }
    }

    private void resetLater() {
        isStale = true;
        restoreIfStale();
    }

    /** Reports a difference. It is a fix, and always intended, if only the earlier version failed on the input. */
    private void onDifference(Call call, byte[] output, byte[] sentCalls, boolean isFix) {
        ByteBuffer input = call.input();
        VersionDifference difference = new VersionDifference(
                versions.earlierVersion(),
                input == null,
                call.number(),
                input == null ? new byte[0] : OutputParts.bytes(input),
                OutputParts.read(call.output(), call.sentCalls()),
                OutputParts.read(output, sentCalls));
        Intent intent;
        String failure = "";
        try {
            intent = isFix ? Intent.INTENDED : intents.of(difference);
        } catch (RuntimeException | Error e) {
            intent = Intent.UNINTENDED;
            failure = "intentOf throws " + e;
        }
        verdicts.onDifference(output, sentCalls, intent, failure);
        if (intent != Intent.INTENDED_AND_CONTAINED) {
            resetLater();
        }
    }
}
