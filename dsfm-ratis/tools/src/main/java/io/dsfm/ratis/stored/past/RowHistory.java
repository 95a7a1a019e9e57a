package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds each change of one row, by reading the row after every input and migration.
 *
 * <p>Threading: one thread; single use.
 */
public final class RowHistory {

    /** A row before and after an event, as JSON, which is {@code null} where the row does not exist. */
    public record Change(PastEvent cause, String before, String after) {}

    /**
     * How a search ended.
     *
     * @param changes not counting the row's state in the starting snapshot
     * @param position where the replay ended
     */
    public record Summary(long changes, String position) {}

    private final PastSource source;
    private final PastRange range;
    private final String table;
    private final String keyText;

    /** Creates a search. {@code keyText} is the key as a person writes it. */
    public RowHistory(PastSource source, PastRange range, String table, String keyText) {
        this.source = source;
        this.range = range;
        this.table = table;
        this.keyText = keyText;
    }

    /**
     * Passes on the changes in the range, in order.
     *
     * @throws IllegalArgumentException if no version has the table, or the key does not fit it
     */
    public Summary run(PastProgress progress, Consumer<Change> changes)
            throws IOException, ConfigException, DamagedDataException {
        try (RowReplay replay = new RowReplay(source, range, range.before())) {
            EncodedText.requireWhole(keyText);
            requireTable(replay.builds());
            Tracker tracker = new Tracker(replay, progress, changes);
            replay.run(tracker);
            replay.reportEnd(range.isReachedBy(replay.replica()), progress);
            Summary summary = new Summary(tracker.count, replay.position());
            replay.confirm();
            return summary;
        }
    }

    /** Refuses a misspelled table before the replay, which may take long. */
    private void requireTable(List<StateMachineProvider> builds) {
        Set<String> declared = new TreeSet<>();
        for (StateMachineProvider build : builds) {
            StateMachine machine = build.create();
            declared.addAll(LiveRows.of(null, machine, build).tables.keySet());
            Machines.close(machine);
            if (declared.contains(table)) {
                return;
            }
        }
        throw new IllegalArgumentException(
                declared.isEmpty()
                        ? "the application has no tables; 'dsfm tail --requests' shows its inputs"
                        : "no such table: table=" + table + ", accepted: " + declared);
    }

    private final class Tracker implements RowReplay.Watcher {
        private final RowReplay replay;
        private final PastProgress progress;
        private final Consumer<Change> changes;

        /** The rows that {@code row} comes from, whose version knows its type. */
        private @Nullable LiveRows known;

        /** Null until a version has the table. */
        private byte @Nullable [] key;

        private byte @Nullable [] row;
        private long count;

        Tracker(RowReplay replay, PastProgress progress, Consumer<Change> changes) {
            this.replay = replay;
            this.progress = progress;
            this.changes = changes;
        }

        @Override
        public void onStart() {
            replay.reportStart(source, progress);
        }

        @Override
        public void betweenEntries() {
            followReplacedRows();
            progress.onProgress(replay::position);
        }

        @Override
        public void beforeInput(boolean isTimer) {
            followReplacedRows();
        }

        @Override
        public void beforeMigration() {
            followReplacedRows();
        }

        @Override
        public void onOutcome(ReplayedInput input, Outcome outcome) {
            compare(() -> replay.event(input));
        }

        /** The rows are new after the snapshot and after a migration, and the key may then have another type. */
        private void followReplacedRows() {
            LiveRows rows = replay.rows();
            if (rows == known) {
                return;
            }
            if (rows.tables.containsKey(table)) {
                key = rows.format().parseKey(rows.tables.get(table).getKeyType(), keyText, false);
            }
            compare(this::replacement);
            known = rows;
        }

        private PastEvent replacement() {
            if (known == null) {
                return replay.event(PastEvent.Kind.SNAPSHOT, "the oldest snapshot");
            }
            return replay.event(
                    PastEvent.Kind.MIGRATION,
                    "migration to version " + replay.replica().version());
        }

        private void compare(Supplier<PastEvent> cause) {
            LiveRows rows = replay.rows();
            byte[] next = key == null ? null : rows.get(table, key);
            if (!Arrays.equals(row, next) && range.isReachedBy(replay.replica())) {
                String before = row == null ? "null" : known.json(table, row);
                Change change = new Change(cause.get(), before, rows.json(table, next));
                replay.report(() -> changes.accept(change));
                if (known != null) {
                    count++;
                }
            }
            row = next;
        }
    }
}
