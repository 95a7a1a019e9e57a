package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.replay.Difference.Aspect;
import io.dsfm.ratis.stored.replay.Difference.Side;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One variant's replica in a replay, with its outcomes for the latest entry.
 *
 * <p>Threading: one thread.
 */
final class VariantRun implements EntryListener, AutoCloseable {

    private final StateMachineProvider provider;
    private final ProviderVersions versions;
    private final int outputBytesMax;
    private final LongPredicate isDigestWanted;
    Replica replica;

    /** The entry's outcomes in order, up to any exception. */
    final List<Step> steps = new ArrayList<>();

    /** The entry's requests that have no outcome yet. */
    private Iterator<ReplayedInput> requests;

    /** The first checkpoint in the entry that does not match this variant's outputs. */
    @Nullable
    CheckpointMismatch mismatch;

    /** The exception that the state machine threw. */
    @Nullable
    ExecutionException failure;

    /**
     * Creates a run in which {@code provider} executes its version's entries, and {@code others} the rest.
     *
     * @param isDigestWanted selects the sequences whose steps have a state digest
     */
    VariantRun(
            StateMachineProvider provider,
            List<StateMachineProvider> others,
            int outputBytesMax,
            LongPredicate isDigestWanted) {
        this.isDigestWanted = isDigestWanted;
        this.provider = provider;
        this.versions = new ProviderVersions(
                Stream.concat(Stream.of(provider), others.stream()).toList());
        this.outputBytesMax = outputBytesMax;
    }

    /** The digest is 0 unless it was requested. Only a fallback has a cause. */
    record Step(
            ReplayedInput input,
            Outcome outcome,
            byte[] sentCalls,
            long digest,
            @Nullable Throwable cause) {
        byte @Nullable [] output() {
            return outcome.response() == null ? null : outcome.response().output();
        }

        @Nullable
        Aspect compare(Step other) {
            if (outcome.isFallback() != other.outcome.isFallback()) {
                return Aspect.FAILURE;
            }
            boolean isSameOutput = Arrays.equals(output(), other.output()) && outcome.kind() == other.outcome.kind();
            if (!isSameOutput) {
                return Aspect.OUTPUT;
            }
            return digest != other.digest ? Aspect.STATE : null;
        }

        /** Returns 0 unless the input was executed. */
        long sequence() {
            return outcome.isNewResult() ? outcome.response().sequence() : 0;
        }
    }

    /** Resets to the initial state of a version, or of the variant's own for {@link Versions#ANY}. */
    void restart(int version) {
        try {
            close();
            int chosen = version == Versions.ANY ? provider.specificationVersion() : version;
            replica = versions.replica(chosen, outputBytesMax, new KeyFile());
            replica.digests(new ReplayDigests());
        } catch (VersionException e) {
            throw missing(e);
        }
    }

    static ReplayException missing(VersionException e) {
        return new ReplayException(
                Kind.NOT_FOUND,
                "part of the log needs version " + e.version() + " of the application, which was not found; put a"
                        + " build of it on the class path, or list one under 'variants' in the file given with --config",
                e);
    }

    /** Restores an intact snapshot, which a running node may have deleted meanwhile. */
    void restore(SnapshotName snapshot, SnapshotFile.Identity identity) throws NoSuchFileException {
        restart(Versions.ANY);
        try {
            SnapshotFile.read(snapshot.file(), identity, replica::restoreSnapshot);
        } catch (NoSuchFileException e) {
            throw e; // not the variant's fault
        } catch (VersionException e) {
            throw missing(e);
        } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
            throw new ReplayException(
                    Kind.STATE_MACHINE,
                    "variant " + variant() + " failed to restore an intact snapshot: file=" + snapshot.file() + ", "
                            + RestoreFailure.describe(e) + LimitFailures.advice(e),
                    e);
        }
    }

    @Override
    public void beforeEntry(InputBatch entry) {
        steps.clear();
        requests = ReplayedInput.requests(entry);
        mismatch = null;
    }

    @Override
    public void onOutcome(Outcome outcome) {
        boolean isWanted = outcome.isNewResult() && isDigestWanted.test(replica.sequence());
        Throwable cause = outcome.isFallback() ? replica.fallbackCause() : null;
        ReplayedInput input = ReplayedInput.of(outcome, requests);
        steps.add(new Step(
                input,
                outcome,
                outcome.isNewResult() ? replica.lastSentCalls() : Output.NO_CALLS,
                isWanted ? replica.resultDigest() : 0,
                cause));
    }

    @Override
    public void onMismatch(CheckpointMismatch found) {
        mismatch = found;
    }

    /** Keeps the exception, because the other variant may still have an output to compare. */
    @Override
    public void onFailure(ExecutionException thrown) {
        failure = thrown;
    }

    /** Executes up to a checkpoint after the end of the replay, unless this variant has failed before it. */
    void compare(CoveringCheckpoint covering) {
        if (mismatch != null || failure != null && covering.sequence() >= replica.sequence()) {
            return;
        }
        try {
            mismatch = covering.compare(replica, outcome -> {});
        } catch (ExecutionException e) {
            failure = e;
        }
    }

    /** Finds the first input of the latest entry, up to sequence {@code to}, on which another variant differs. */
    @Nullable
    Difference compare(VariantRun other, long to) {
        int common = Math.min(steps.size(), other.steps.size());
        long reached = 0;
        for (int i = 0; i < common; i++) {
            reached = Math.max(reached, steps.get(i).sequence());
            Aspect what = steps.get(i).compare(other.steps.get(i));
            if (what != null) {
                return reached > to ? null : difference(other, i, what);
            }
        }
        boolean threw = failure != null || other.failure != null;
        boolean isEqual = steps.size() == other.steps.size() && !threw;
        if (isEqual || reached >= to) {
            return null;
        }
        return difference(other, common, threw ? Aspect.FAILURE : Aspect.OUTPUT);
    }

    private Difference difference(VariantRun other, int at, Aspect what) {
        VariantRun longer = steps.size() > at ? this : other;
        Step step = longer.steps.size() > at ? longer.steps.get(at) : null;
        ReplayedInput input = step != null ? step.input : inputWithoutOutcome();
        long sequence = step != null ? step.sequence() : longer.replica.sequence();
        return new Difference.BetweenVariants(sequence, replica.lastIndex(), input, what, side(at), other.side(at));
    }

    /** Returns the input that threw, as far as it is known: the next request, or else some timer. */
    private ReplayedInput inputWithoutOutcome() {
        return requests.hasNext() ? requests.next() : ReplayedInput.timer(0);
    }

    private Side side(int at) {
        if (at < steps.size()) {
            Step step = steps.get(at);
            return new Side(variant(), step.output(), step.sentCalls, step.digest, Objects.toString(step.cause, null));
        }
        return new Side(
                variant(), null, Output.NO_CALLS, 0, failure == null ? null : String.valueOf(failure.getCause()));
    }

    @Override
    public void close() {
        if (replica != null) {
            replica.close();
        }
    }

    /** Whether the variant itself executes the active version, rather than one of the other builds. */
    boolean isActive() {
        return Builds.executes(provider, replica.version());
    }

    String variant() {
        return provider.variant();
    }
}
