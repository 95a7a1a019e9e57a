package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.application.version.TimersAndCalls;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.TimerTable;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.impact.ImpactListener.InputDifference;
import io.dsfm.ratis.stored.impact.ImpactListener.Side;
import io.dsfm.ratis.stored.past.PastEvent;
import io.dsfm.ratis.stored.past.PastProgress;
import io.dsfm.ratis.stored.past.PastRange;
import io.dsfm.ratis.stored.past.PastSource;
import io.dsfm.ratis.stored.past.RowReplay;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a fixed build would have done differently in a range of the history. The group's builds replay it, and a
 * {@link Fork} on the fixed build follows them from the start of the range. This class decides when the fork starts and
 * which build it runs:
 *
 * <ol>
 *   <li>Before the range, there is no fork.
 *   <li>The fork starts at the first input in the range, or at an activation of the fixed build's version just before it.
 *   <li>The fixed build replaces the group's versions up to its own, or up to the one that ran at the start.
 *   <li>If the group activates a later version, the fork migrates to that one too.
 * </ol>
 *
 * <p>Threading: one thread; single use.
 */
public final class Impact {

    /**
     * How a comparison ended.
     *
     * @param firstSequence the first input that was compared; above {@code lastSequence} if there was none
     * @param isService whether both sides have tables, which were then compared
     * @param position where the replay ended
     */
    public record Summary(
            long firstSequence, long lastSequence, boolean isService, long differentOutputs, String position) {}

    private static final long NO_SEQUENCE = 0;

    private final PastSource source;
    private final PastRange range;
    private final Function<String, StateMachineProvider> fixedBuilds;
    private final PastProgress progress;
    private final ImpactListener listener;
    private final Fork fork;

    private @Nullable RowReplay replay;
    private Replica replica;
    private StateMachineProvider fixed;

    /** The replay starts at the newest snapshot at or before this point, or at the oldest one if it is null. */
    private @Nullable RestorePoint snapshotBound;

    /** Whether the replay has reached its end. */
    private boolean isReplayed;

    /** The fixed build replaces the group's versions up to this one. */
    private int replacedVersion;

    /** The group's version when the fork last advanced. */
    private int groupVersion;

    /** The group's earliest timer before the current input. */
    private TimerTable.Timer nextTimer;

    /** Whether the fixed build starts after an activation of another version, just before the range. */
    private boolean isMigrationSkipped;

    /** Whether the builds have sent different calls to other groups. */
    private boolean hasOtherCalls;

    private long firstSequence = NO_SEQUENCE;
    private long differentOutputs;

    /** Creates a comparison. {@code fixedBuilds} returns the fixed build of the application with a given name. */
    public Impact(
            PastSource source,
            PastRange range,
            Function<String, StateMachineProvider> fixedBuilds,
            PastProgress progress,
            ImpactListener listener) {
        this.source = source;
        this.range = range;
        this.fixedBuilds = fixedBuilds;
        this.progress = progress;
        this.listener = listener;
        this.fork = new Fork(progress::onMessage, this::onFinding, listener::onIds, this::replayForIds);
    }

    public Summary run() throws IOException, ConfigException, DamagedDataException {
        try (fork) {
            Optional<Summary> summary = tryFromEarlierSnapshot();
            return summary.isPresent() ? summary.get() : compareFrom(range.before());
        }
    }

    /**
     * A snapshot of the sequence before the range may follow an activation, so this starts from an earlier one. Returns
     * nothing if that fails before the range, as it does if the source has no such snapshot, or a gap after it.
     */
    private Optional<Summary> tryFromEarlierSnapshot() throws IOException, ConfigException, DamagedDataException {
        RestorePoint from = range.from();
        if (from == null || !from.hasSequence()) {
            return Optional.empty();
        }
        long earlierSequence = from.sequence() - 2;
        try {
            return Optional.of(compareFrom(earlierSequence < 0 ? null : RestorePoint.at(earlierSequence)));
        } catch (IOException | VersionException e) {
            boolean hasState = replay != null && replay.hasStarted();
            if (hasState && (isReplayed || hasReachedRange())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Summary compareFrom(@Nullable RestorePoint bound)
            throws IOException, ConfigException, DamagedDataException {
        snapshotBound = bound;
        try (RowReplay opened = new RowReplay(source, range, bound)) {
            replay = opened;
            replica = opened.replica();
            fixed = fixedBuilds.apply(opened.build().application());
            opened.run(new Follower());
            isReplayed = true;
            opened.reportEnd(hasReachedRange(), progress);
            Summary summary = finish();
            opened.confirm();
            return summary;
        }
    }

    private boolean hasReachedRange() {
        return fork.isRunning() || range.isReachedBy(replica);
    }

    /** Keeps the fork in step with the group's replica. */
    private final class Follower implements RowReplay.Watcher {

        @Override
        public void onStart() {
            replay.reportStart(source, progress);
            if (replica.sequence() > 0 && range.startsJustAfter(replica)) {
                note("the history starts at --from, so a migration just before it is not compared");
            }
        }

        @Override
        public void betweenEntries() {
            nextTimer = replica.nextTimer();
            progress.onProgress(replay::position);
        }

        @Override
        public void beforeInput(boolean isTimer) {
            if (!hasReachedRange()) {
                return;
            }
            advance();
            if (firstSequence == NO_SEQUENCE) {
                firstSequence = replica.sequence();
            }
            fork.beforeInput();
        }

        /** A migration has no sequence, so the {@code --from} that a deploy prints stands for its migration too. */
        @Override
        public void beforeMigration() {
            if (hasReachedRange()) {
                advance();
            } else if (range.startsJustAfter(replica)) {
                isMigrationSkipped = !replay.isActivating(fixed.specificationVersion());
                if (!isMigrationSkipped) {
                    startWithOwnMigration();
                }
            }
        }

        @Override
        public void onOutcome(ReplayedInput input, Outcome outcome) {
            if (fork.isRunning()) {
                fork.mirror(input, outcome, nextTimer);
            }
            nextTimer = replica.nextTimer();
        }
    }

    private void startWithOwnMigration() {
        int version = fixed.specificationVersion();
        note("version " + version + " was activated just before --from, so the fixed build starts"
                + " with its own migration from version " + replica.version());
        fork.start(replica, nextTimer, replay.rows());
        fork.use(fixed, version);
        replacedVersion = version;
        groupVersion = version;
    }

    private void startAtCurrentVersion() {
        if (isMigrationSkipped) {
            note("any migration to version " + replica.version() + " just before --from is not"
                    + " compared; for that, give the fixed jar that version's number");
        }
        fork.start(replica, nextTimer, replay.rows());
        replacedVersion = Math.max(fixed.specificationVersion(), replica.version());
        if (fixed.specificationVersion() != replica.version()) {
            note("the fixed build migrates from version " + replica.version() + " to " + fixed.specificationVersion()
                    + " at --from, and any effects of that are listed too");
        }
    }

    /** Brings the fork to the replica's version and time, and starts it if necessary. */
    private void advance() {
        int version = replica.version();
        if (!fork.isRunning()) {
            startAtCurrentVersion();
        } else if (version != groupVersion && version <= replacedVersion) {
            note("the fixed build skips any migration to version " + version
                    + "; if that version's handlers have the bug, start after it: " + replay.position());
        }
        groupVersion = version;
        if (version <= replacedVersion) {
            fork.use(fixed, fixed.specificationVersion());
        } else {
            boolean isChange = fork.use(replay.build(), version);
            if (isChange) {
                note("from sequence " + replica.sequence() + ", both sides run the group's version " + version
                        + ", which is newer than the fixed build");
            }
        }
        fork.advance(nextTimer, replay.rows());
    }

    /** Replays the same range once more, from the same snapshot. It is called from inside the first replay. */
    private OriginalIds replayForIds() {
        note("replaying a second time, to find the ids of a timer or a migration that runs at another point"
                + " in the fixed build");
        try (RowReplay second = new RowReplay(source, range, snapshotBound)) {
            return OriginalIds.read(second);
        } catch (IOException | ConfigException | DamagedDataException e) {
            throw new UncheckedIOException(e.getMessage(), new IOException(e));
        }
    }

    private void onFinding(Fork.Finding found) {
        ReplayedInput input = found.input();
        PastEvent event = found.isOnlyFixed()
                ? replay.event(PastEvent.Kind.TIMER, fork.rows().timer(input.number()))
                : replay.event(input);
        InputDifference difference = new InputDifference(
                event,
                new Side(found.actual(), replay.build()),
                new Side(found.fixed(), fork.build()),
                found.origin(),
                found.directRows(),
                found.ids());
        if (!difference.isSameOutput()) {
            differentOutputs++;
        }
        if (!hasOtherCalls && !sentCalls(difference.actual()).equals(sentCalls(difference.fixed()))) {
            hasOtherCalls = true;
            note(
                    "at sequence " + event.sequence()
                            + ", the fixed build sends other calls; their effects in other groups are"
                            + " not compared, and the logged replies follow in their order, even if they now belong to other calls");
        }
        replay.report(() -> listener.onInput(difference));
    }

    private static String sentCalls(Side side) {
        return TimersAndCalls.of(side.output(), side.build().textFormat()).sentCalls();
    }

    private Summary finish() {
        advance();
        boolean isService = replay.rows().isService() && fork.rows().isService();
        if (isService) {
            new RowComparison(replay.rows(), fork.rows(), fork.causes())
                    .forEachDifference(row -> replay.report(() -> listener.onRow(row)));
        }
        long first = firstSequence == NO_SEQUENCE ? replica.sequence() + 1 : firstSequence;
        return new Summary(first, replica.sequence(), isService, differentOutputs, replay.position());
    }

    private void note(String text) {
        progress.onMessage("note: " + text);
    }
}
