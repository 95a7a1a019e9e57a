package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/**
 * Executes steps on one instance of each variant and on instances restored from their snapshots, and checks the
 * contract after each step. The outcome depends only on the variants and the steps.
 *
 * <p>Failure: a failed check throws {@link Mismatch} and ends the execution.
 */
final class Execution implements AutoCloseable {

    /** How thoroughly each step is checked. */
    enum Extent {
        /** Expensive checks run while the budget lasts. */
        SAMPLED,
        /** Every check runs, whatever it costs. */
        ALL,
        /** Like {@link #SAMPLED}, but without the text format checks. Used to compare executions. */
        MACHINES
    }

    /** Snapshot sampling stays on one variant for this many inputs. */
    private static final int SAMPLES_IN_A_ROW = 8;

    private final SnapshotBudget exchangeBudget;
    private final SnapshotBudget sampleBudget;
    private final LogRunner log;
    /** One instance per variant that executes the whole log. */
    private final List<TestInstance> originals = new ArrayList<>();
    /** The original instances, followed by the restored ones. */
    private final List<TestInstance> instances = new ArrayList<>();

    private final List<UndoTrack> tracks = new ArrayList<>();
    private final List<FreezeTrack> freezes = new ArrayList<>();
    private final List<CheckpointTrack> checkpoints = new ArrayList<>();
    private final List<TextRules> texts = new ArrayList<>();
    private final SnapshotExchange exchange;
    private int restoredFor;
    private long inputs;
    private long queries;
    private long malformed;
    /** The position of the last step, which may be speculative. */
    private Position at;
    /** A digest of the last step's outputs, query answer or snapshot. */
    private long stepDigest;

    Execution(List<Variant> variants, Predicate<byte[]> isRejection, Extent extent) {
        boolean isExhaustive = extent == Extent.ALL;
        this.exchangeBudget = new SnapshotBudget(isExhaustive);
        this.sampleBudget = new SnapshotBudget(isExhaustive);
        this.log = new LogRunner(isRejection);
        this.at = log.position();
        this.exchange = new SnapshotExchange(variants);
        try {
            start(variants, isRejection, extent);
        } catch (Mismatch mismatch) {
            close();
            throw mismatch;
        }
    }

    private void start(List<Variant> variants, Predicate<byte[]> isRejection, Extent extent) {
        boolean isExhaustive = extent == Extent.ALL;
        for (Variant variant : variants) {
            TestInstance instance = new TestInstance(variant, 8 * originals.size());
            originals.add(instance);
            if (extent != Extent.MACHINES) {
                texts.add(new TextRules(instance, isExhaustive));
            }
            if (instance.isFreezable()) {
                freezes.add(new FreezeTrack(instance, isExhaustive));
            }
            if (instance.isCheckpointable()) {
                checkpoints.add(new CheckpointTrack(instance));
            }
            tracks.add(new UndoTrack(instance, log, isRejection, sampleBudget));
        }
        instances.addAll(originals);
        tracks.forEach(track -> track.restart(instances));
        requireSameStart();
    }

    /** Executes one step, and returns a digest of the first variant's output and state. */
    long execute(Step step) {
        stepDigest = Digest64.EMPTY;
        at = log.position();
        if (step instanceof Step.Logged logged) {
            executeLogged(logged);
        } else if (step instanceof Step.Query query) {
            query(query);
        } else if (step instanceof Step.Snapshot snapshot) {
            exchangeSnapshots(snapshot);
        } else if (step instanceof Step.Undo undo) {
            // The step may be for a variant that is not part of this execution.
            tracks.stream()
                    .filter(track -> track.isOf(undo.variant()))
                    .findFirst()
                    .ifPresent(track -> undo(undo, track));
        }
        freezes.forEach(FreezeTrack::onStep);
        return Digest64.append(stepDigest, originals.get(0).digest());
    }

    private void executeLogged(Step.Logged step) {
        settle();
        long outputs = log.run(step, instances);
        stepDigest = outputs;
        for (UndoTrack track : tracks) {
            track.executed(step, outputs);
        }
        if (step instanceof Step.Input input) {
            inputs++;
            malformed += input.kind() == Mutation.NONE ? 0 : 1;
            texts.forEach(text -> text.check(input));
        }
        exchangeBudget.earn();
        sampleBudget.earn();
        int sampled = (int) (log.position().sequence / SAMPLES_IN_A_ROW % tracks.size());
        tracks.get(sampled).sampleOriginal();
        if (restoredFor > 0) {
            restoredFor--;
            if (restoredFor == 0) {
                dropRestored();
            }
        }
    }

    /** Queries the restored instances too, since a snapshot may omit state that only a query exposes. */
    private void query(Step.Query query) {
        settle();
        queries++;
        byte[] first = originals.get(0).query(query);
        stepDigest = Digest64.of(first);
        for (TestInstance instance : instances.subList(1, instances.size())) {
            byte[] answer = instance.query(query);
            if (!Arrays.equals(first, answer)) {
                String label = originals.get(0).label();
                throw new Mismatch(
                        Check.QUERY,
                        Agreement.suspects(
                                instances, instance, (a, b) -> Arrays.equals(a.query(query), b.query(query))),
                        "answers of '" + label + "' and '" + instance.label() + "' differ",
                        originals.get(0).text().answers(label, first, instance.label(), answer));
            }
        }
    }

    private void exchangeSnapshots(Step.Snapshot step) {
        if (!exchangeBudget.hasRemaining()) {
            return;
        }
        settle();
        dropRestored();
        stepDigest = Digest64.of(originals.get(0).snapshot());
        instances.addAll(exchange.run(originals, step.used(), log.position().sequence, exchangeBudget));
        checkpoints.forEach(track -> instances.add(track.next(log.position().sequence, exchangeBudget)));
        restoredFor = step.future();
        tracks.forEach(track -> track.restart(instances));
    }

    private void undo(Step.Undo step, UndoTrack track) {
        if (step instanceof Step.Mark) {
            track.mark();
        } else if (step instanceof Step.Try attempt) {
            at = track.triedPosition();
            stepDigest = track.attempt(attempt.logged());
        } else if (step instanceof Step.Revert revert) {
            at = track.triedPosition();
            track.revert(revert.depth());
        } else if (step instanceof Step.Rewind) {
            at = track.triedPosition();
            track.rewind();
        } else if (step instanceof Step.Forget) {
            track.forget();
        }
    }

    private void settle() {
        tracks.forEach(UndoTrack::settle);
    }

    private void dropRestored() {
        if (instances.size() > originals.size()) {
            settle();
            instances.subList(originals.size(), instances.size()).clear();
            restoredFor = 0;
            tracks.forEach(track -> track.restart(instances));
        }
    }

    private void requireSameStart() {
        TestInstance first = originals.get(0);
        for (TestInstance instance : originals) {
            if (instance.digest() != first.digest()) {
                throw new Mismatch(
                        Check.DIGEST,
                        Agreement.suspects(originals, instance, (a, b) -> a.digest() == b.digest()),
                        "digests of '" + first.label() + "' and '" + instance.label() + "' differ in the initial state",
                        List.of(
                                first.label() + ": " + TestInstance.hex(first.digest()),
                                instance.label() + ": " + TestInstance.hex(instance.digest())));
            }
        }
    }

    /** The position of the last step; the next step mutates it. */
    Position position() {
        return at;
    }

    /** Describes the first variant's output for the last step. */
    String describe(Step step, SafeText text) {
        TestInstance instance = originals.get(0);
        if (step instanceof Step.Query query) {
            return "answer " + text.answer(instance.query(query));
        } else if (step instanceof Step.Snapshot) {
            return "snapshot " + HexFormat.of().formatHex(instance.snapshot());
        }
        return instance.describe(text);
    }

    @Override
    public void close() {
        freezes.forEach(FreezeTrack::close);
        tracks.forEach(UndoTrack::dropCopy);
        exchange.close();
        checkpoints.forEach(CheckpointTrack::close);
        originals.forEach(TestInstance::close);
    }

    TestKitReport report() {
        return new TestKitReport(
                inputs,
                malformed,
                log.firings(),
                queries,
                exchange.count(),
                tracks.stream().mapToLong(UndoTrack::reverts).sum(),
                List.of());
    }
}
