package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.fault.call.FallbackTally;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.replay.VariantRun.Step;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays a stored log through one or two variants. Two variants are compared after every input, first by output and
 * then by state digest. Outputs are also compared with the leader's checkpoints of released results.
 *
 * <p>Entries are executed whole, but results after the end of the range are not reported. A result is reported
 * once its checkpoint matches, or at the end if it has none.
 *
 * <p>Threading: one thread; single use.
 *
 * <p>Failure: a difference is a finding, reported in {@link ReplayEnd}. With one variant, an exception from it ends the
 * replay with {@link ReplayException}. With two, an exception counts as a difference. It also ends with that exception if
 * {@linkplain LimitFailures a limit has failed a call} that the group may have acknowledged.
 */
public final class Replay {

    private final StoredData data;
    private final List<VariantRun> runs;
    private final VariantRun first;
    private final ReplayRange range;
    private final ReplayListener listener;

    private final FallbackTally fallbacks = new FallbackTally();
    private final LimitFailures limits = new LimitFailures();
    private final HeldReports reports = new HeldReports();
    private Consumer<Outcome> results;
    private long checkpoints;

    /** The number of inputs in range. */
    private long inputs;

    /** The number of inputs in range that another build executed in place of a variant. */
    private long bridgedInputs;
    /** The last sequence at which the outputs matched a checkpoint. */
    private long agreedSequence;

    private @Nullable Difference difference;

    /** The state after the last input in range, or the starting state. Its digest is 0 unless it was computed. */
    private DigestPoint last;
    /** The last sequence in the newest snapshot. Nodes publish only snapshots of committed state. */
    private long snapshotSequence;
    /** The sequence of the last reported digest; -1 for none. */
    private long reportedSequence = -1;

    /** The caller closes the data. The variants have the data's version, and {@code others} the rest in the log. */
    public Replay(
            StoredData data,
            List<StateMachineProvider> variants,
            List<StateMachineProvider> others,
            ReplayRange range,
            int outputBytesMax,
            ReplayListener listener) {
        if (variants.isEmpty() || variants.size() > 2) {
            throw new IllegalArgumentException("a replay takes one or two variants: variants=" + variants.size());
        }
        this.data = data;
        LongPredicate isDigestWanted = variants.size() > 1 ? sequence -> true : range::isReported;
        this.runs = variants.stream()
                .map(variant -> new VariantRun(variant, others, outputBytesMax, isDigestWanted))
                .toList();
        this.first = runs.get(0);
        this.range = range;
        this.listener = listener;
    }

    public ReplayEnd run() throws IOException, DamagedDataException {
        return run(outcome -> {});
    }

    /** Passes on each result in range, in order, up to the first difference. */
    public ReplayEnd run(Consumer<Outcome> onResult) throws IOException, DamagedDataException {
        results = onResult;
        try {
            return replay();
        } finally {
            runs.forEach(VariantRun::close);
        }
    }

    private ReplayEnd replay() throws IOException, DamagedDataException {
        ReplayStart start = ReplayStart.find(data, runs, range, listener::onNote);
        last = new DigestPoint(start.sequence(), start.index(), first.replica.timestampNanos(), start.digest());
        agreedSequence = start.sequence();
        listener.onStart(start);
        try {
            if (start.sequence() < range.to()) {
                execute(start);
            }
        } finally {
            fallbacks.note(first.variant()).ifPresent(listener::onNote);
        }
        if (difference == null) {
            ReplayException.requireConfirmed(limits, "--to");
            requireCompared();
        } else {
            explain(difference);
        }
        // A range that starts at 1 is valid even if the log is empty.
        if (difference == null && range.from() > Math.max(1, last.sequence())) {
            throw new ReplayException(
                    Kind.NOT_FOUND,
                    "the range starts after the end of this node's log: from=" + range.from() + ", lastSequence="
                            + last.sequence() + "; accepted: --from with a sequence up to lastSequence, or 'first'");
        }
        if (reportedSequence != last.sequence() && difference == null) {
            listener.onDigest(last); // the starting state
        }
        long settled = Math.min(Math.max(start.settledSequence(), snapshotSequence), last.sequence());
        long executed = last.sequence() - start.sequence();
        return new ReplayEnd(start, executed, last, settled, checkpoints, Optional.ofNullable(difference));
    }

    /** A comparison says nothing about inputs of a version that its variants do not implement. */
    private void requireCompared() {
        if (runs.size() == 1 || bridgedInputs == 0) {
            return;
        }
        if (bridgedInputs == inputs) {
            throw new ReplayException(
                    Kind.NOT_FOUND,
                    "nothing was compared, because the variants do not implement the version that was active in this range; use another --from or --to");
        }
        listener.onNote("some inputs were not compared, because another version was active: inputs=" + bridgedInputs);
    }

    private void execute(ReplayStart start) throws IOException, DamagedDataException {
        // The engine gets no last sequence, because a checkpoint later in the last entry may still cover the range.
        History history = start.history(data, first.replica.version());
        ReplayEngine engine = new ReplayEngine(history, RestorePoint.END, ReplayEngine.Extent.ALL);
        for (VariantRun run : runs) {
            engine.add(run.replica, run);
        }
        try {
            engine.run(this::afterEntry);
            confirm(engine);
        } catch (VersionException e) {
            throw VariantRun.missing(e);
        }
        if (first.failure != null && difference == null && last.sequence() < range.to()) {
            throw ReplayException.threw(first.variant(), first.failure);
        }
    }

    /** Reports the results that still wait for their checkpoint, unless it contradicts them. */
    private void confirm(ReplayEngine engine) throws IOException {
        boolean isComplete = difference == null && (first.failure == null || last.sequence() >= range.to());
        if (isComplete && reportedSequence != last.sequence() && range.from() <= Math.max(1, last.sequence())) {
            last = new DigestPoint(
                    first.replica.sequence(), last.index(), last.timestampNanos(), first.replica.resultDigest());
            holdDigest();
        }
        if (difference instanceof Difference.FromReleased
                || difference instanceof Difference.FromAgreedState
                || agreedSequence >= last.sequence()) {
            reports.reportThrough(agreedSequence);
            return;
        }
        CoveringCheckpoint covering = engine.covering(last.sequence());
        if (covering.sequence() == 0) {
            reports.reportThrough(last.sequence());
            return;
        }
        // Two variants agree up to the last result, so either can confirm it.
        for (VariantRun run : runs) {
            run.compare(covering);
        }
        onChecked();
        if (agreedSequence < last.sequence()) {
            listener.onNote("the outputs after sequence " + agreedSequence
                    + " are left out, because the replay does not reproduce their checkpoint at sequence "
                    + covering.sequence());
            if (difference == null && first.mismatch == null && first.failure != null) {
                throw ReplayException.threw(first.variant(), first.failure);
            }
        }
    }

    private void holdDigest() {
        DigestPoint point = last;
        reports.add(point.sequence(), () -> listener.onDigest(point));
        reportedSequence = point.sequence();
    }

    /** Names the limits that may have caused a difference. */
    private void explain(Difference found) {
        limits.suspect(found.sequence()).ifPresent(listener::onNote);
        for (VariantRun run : runs) {
            if (run.failure != null && !LimitFailures.advice(run.failure).isEmpty()) {
                listener.onNote("variant " + run.variant() + " has no result" + LimitFailures.advice(run.failure));
            }
        }
    }

    /** Compares and reports what the variants did with an entry; returns false to stop. */
    private boolean afterEntry(InputBatch batch) {
        difference = runs.size() > 1 ? first.compare(runs.get(1), range.to()) : null;
        reportSteps();
        for (VariantRun run : runs) {
            for (Step step : run.steps) {
                if (step.cause() != null && step.sequence() <= range.to()) {
                    limits.onFallback(step.sequence(), step.cause());
                }
            }
        }
        onChecked();
        listener.onProgress(batch.index(), last.sequence());
        return difference == null && first.failure == null && last.sequence() < range.to();
    }

    private void reportSteps() {
        boolean isBridged = !runs.stream().allMatch(VariantRun::isActive);
        for (Step step : first.steps) {
            if (!step.outcome().isNewResult()) {
                continue;
            }
            var answer = Objects.requireNonNull(step.outcome().response());
            boolean isPastDifference = difference != null && answer.sequence() >= difference.sequence();
            if (answer.sequence() > range.to() || isPastDifference) {
                return;
            }
            last = new DigestPoint(answer.sequence(), answer.index(), answer.timestampNanos(), step.digest());
            if (step.cause() != null) {
                fallbacks.add(step.outcome(), step.cause());
            }
            if (answer.index() <= data.newestSnapshotIndex()) {
                snapshotSequence = answer.sequence();
            }
            if (answer.sequence() >= range.from()) {
                inputs++;
                bridgedInputs += isBridged ? 1 : 0;
                reports.add(answer.sequence(), () -> results.accept(step.outcome()));
            }
            if (range.isReported(answer.sequence())) {
                holdDigest();
            }
        }
    }

    /** Follows the variants' comparisons with a checkpoint. */
    private void onChecked() {
        long matched = runs.stream()
                .mapToLong(run -> run.replica.matchedSequence())
                .max()
                .orElseThrow();
        for (VariantRun run : runs) {
            CheckpointMismatch mismatch = run.mismatch;
            if (difference == null && mismatch != null && (mismatch.sequence() <= range.to() || matched < range.to())) {
                difference = mismatch.isOfState()
                        ? new Difference.FromAgreedState(
                                run.variant(), mismatch.sequence(), mismatch.leaderChainDigest())
                        : new Difference.FromReleased(
                                run.variant(),
                                agreedSequence,
                                mismatch.sequence(),
                                mismatch.chainDigest(),
                                mismatch.leaderChainDigest());
                return;
            }
        }
        if (matched > agreedSequence) {
            checkpoints++;
            agreedSequence = matched;
        }
        fallbacks.onChecked(first.replica.matchedSequence());
        limits.onChecked(runs.stream()
                .mapToLong(run -> run.replica.matchedSequence())
                .min()
                .orElseThrow());
        reports.reportThrough(agreedSequence);
    }
}
