package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.OlderBudgets;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Findings;
import io.dsfm.ratis.application.version.MinimalCounterexample;
import io.dsfm.ratis.application.version.VersionPair;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.support.disk.KeyFile;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replays a stored log on the version that wrote it and compares another version on every input, like an offline
 * shadow.
 */
public final class VersionReplay {

    private static final int SEARCHES_MAX = 8;
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);
    private static final String OTHER_BASELINE = "use a variant that does as the baseline";

    private VersionReplay() {}

    /** The caller closes the data, which the earlier version wrote. The output limit is for one input. */
    public static Findings run(
            StoredData data,
            ComparedVersions versions,
            ReplayRange range,
            int outputBytesMax,
            Consumer<String> messages)
            throws IOException, DamagedDataException {
        Findings findings = new Findings(versions);
        Map<String, List<String>> newKinds = new LinkedHashMap<>();
        ReplayStart start;
        History history;
        try (VariantRun first = new VariantRun(versions.earlier(), List.of(), outputBytesMax, sequence -> false)) {
            start = ReplayStart.find(data, List.of(first), range, note -> messages.accept("note: " + note));
            int version = first.replica.version();
            if (OlderBudgets.includes(versions.earlier())
                    || range.to() < start.survey().releasedSequence()) {
                checkBaseline(start.history(data, version), first, range.to());
            }
            history = start.history(data, version);
        }
        try (CallTimer timer = new CallTimer();
                VersionPair pair = new VersionPair(
                        versions,
                        versions.earlier().create(),
                        () -> timer.watch(versions.later(), versions.later().create()),
                        outputBytesMax,
                        new KeyFile(),
                        findings,
                        newKinds::put,
                        System::nanoTime)) {
            timer.start(pair.replica()::sequence);
            history.readSnapshot(pair.replica()::restoreSnapshot);
            pair.onRestored(Math.max(0, range.from() - 1));
            long lastIndex = start.survey().lastIndex();
            messages.accept("starts after sequence " + start.sequence() + ", runs to index " + lastIndex);
            compare(history, pair, range, versions.earlierName(), messages);
        }
        newKinds.entrySet().stream()
                .limit(SEARCHES_MAX)
                .forEach(kind -> findings.onCounterexample(
                        kind.getKey(),
                        MinimalCounterexample.find(
                                versions, outputBytesMax, kind.getKey(), kind.getValue(), SEARCH_TIMEOUT)));
        return findings;
    }

    /**
     * Runs the earlier version alone. The comparison would report its budget failures as the group's results, and cannot pass
     * the end of the range to reach a checkpoint.
     */
    private static void checkBaseline(History history, VariantRun run, long to)
            throws IOException, DamagedDataException {
        ReleasedResultsCheck check = new ReleasedResultsCheck(run.replica);
        try {
            ReplayEngine engine = engine(history, to).add(run.replica, check);
            engine.run();
            check.confirm(engine);
        } catch (MismatchException e) {
            throw differs(run.variant(), e.sequence(), e.suspectOr(OTHER_BASELINE));
        } catch (ExecutionException e) {
            throw ReplayException.threw(run.variant(), e);
        } catch (VersionException e) {
            // The comparison ends at this entry too.
        }
        ReplayException.requireConfirmed(check.limits(), "--to");
    }

    /** Feeds the pair up to a sequence, or until the group changes its version. */
    private static void compare(
            History history, VersionPair pair, ReplayRange range, String name, Consumer<String> messages)
            throws IOException, DamagedDataException {
        try {
            engine(history, range.to())
                    .add(pair.replica(), new PairListener(pair, name))
                    .run();
        } catch (ExecutionException e) {
            throw ReplayException.threw(name, e);
        } catch (VersionException e) {
            if (pair.replica().sequence() < range.from()) {
                throw new ReplayException(
                        Kind.NOT_FOUND,
                        "nothing was compared, because the group switched to version " + e.version()
                                + " before the range; use an earlier --from: from=" + range.from() + ", switchedAfter="
                                + pair.replica().sequence(),
                        e);
            }
            messages.accept("note: the comparison ends at index "
                    + pair.replica().lastIndex() + ", where the group switched to version " + e.version());
        }
    }

    private static ReplayEngine engine(History history, long to) {
        return new ReplayEngine(history, RestorePoint.at(to), ReplayEngine.Extent.ALL);
    }

    private record PairListener(VersionPair pair, String earlierName) implements EntryListener {
        @Override
        public void beforeEntry(InputBatch entry) {
            pair.restoreIfStale();
        }

        @Override
        public void onOutcome(Outcome outcome) {
            pair.onOutcome(outcome);
        }

        @Override
        public void onMismatch(CheckpointMismatch mismatch) {
            throw differs(earlierName, mismatch.sequence(), OTHER_BASELINE);
        }
    }

    private static ReplayException differs(String name, long sequence, String remedy) {
        return new ReplayException(
                Kind.DIFFERENCE,
                "variant " + name + " does not reproduce the group's results up to sequence " + sequence + "; "
                        + remedy);
    }
}
