package io.dsfm.ratis.stored.past;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.HeldReports;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replay whose rows a {@link Watcher} can read between any two calls.
 *
 * <p>Threading: one thread; single use.
 */
public final class RowReplay implements Closeable {

    /** Follows the replay from its snapshot on, even before the range. The {@link RowReplay#rows} are always current. */
    public interface Watcher {
        /** Called once, in the starting state, before there are rows. */
        default void onStart() {}

        /** Called before each entry, and at the end. */
        default void betweenEntries() {}

        /** Called before a call or a timer is executed. The replica already has its sequence and time. */
        default void beforeInput(boolean isTimer) {}

        default void beforeMigration() {}

        /** Receives each outcome, including those of inputs that were not executed. */
        void onOutcome(ReplayedInput input, Outcome outcome);
    }

    private final PastReplay replay;
    private final Replica replica;
    private final PastRange range;
    private final HeldReports reports = new HeldReports();

    /** Null until the starting state is restored. */
    private @Nullable LiveRows rows;

    /** The entry that is being executed. */
    private InputBatch entry;

    /**
     * Prepares a replay.
     *
     * @param snapshotBound the replay starts at the newest snapshot at or before this point, or at the oldest if it is null
     */
    public RowReplay(PastSource source, PastRange range, @Nullable RestorePoint snapshotBound)
            throws IOException, ConfigException, DamagedDataException {
        this.replay = source.open(snapshotBound, range.until());
        this.replica = replay.replica();
        this.range = range;
    }

    public void run(Watcher watcher) throws IOException, DamagedDataException {
        Adapter adapter = new Adapter(watcher);
        replica.calls(adapter);
        replay.run(range.latestStart(), "--until", adapter);
        adapter.betweenEntries();
    }

    /** Holds a report about the current state until a checkpoint matches, or until {@link #confirm}. */
    public void report(Runnable report) {
        reports.add(replica.sequence(), report);
        reports.reportThrough(replica.matchedSequence());
    }

    /** Checks the last results, and makes the remaining reports. The replica and the rows are unusable afterwards. */
    public void confirm() throws IOException {
        replay.confirm("--until");
        reports.reportThrough(Long.MAX_VALUE);
    }

    /** Turns the engine's entries and the replica's calls into a watcher's. */
    private final class Adapter implements EntryListener, MachineCall.Listener {
        private final Watcher watcher;

        /** The entry's requests that have no outcome yet. */
        private Iterator<ReplayedInput> requests;

        Adapter(Watcher watcher) {
            this.watcher = watcher;
        }

        @Override
        public void beforeEntry(InputBatch next) {
            betweenEntries();
            entry = next;
            requests = ReplayedInput.requests(next);
        }

        @Override
        public void afterEntry(InputBatch executed) {
            reports.reportThrough(replica.matchedSequence());
        }

        void betweenEntries() {
            if (rows == null) {
                watcher.onStart();
            }
            refreshRows();
            watcher.betweenEntries();
        }

        @Override
        public void onEnter(MachineCall.Kind kind) {
            refreshRows();
            if (kind == MachineCall.Kind.MIGRATION) {
                watcher.beforeMigration();
            } else {
                watcher.beforeInput(kind == MachineCall.Kind.TIMER); // a replay runs no queries
            }
        }

        @Override
        public void onOutcome(Outcome outcome) {
            watcher.onOutcome(ReplayedInput.of(outcome, requests), outcome);
        }

        /** A migration replaces the machine or its store, and nothing reports the end of one. */
        private void refreshRows() {
            rows = LiveRows.of(rows, replica.machine(), replay.build());
            rows.beforeTimer();
        }
    }

    /** Whether the starting state was restored and accepted. */
    public boolean hasStarted() {
        return rows != null;
    }

    public LiveRows rows() {
        return rows;
    }

    public Replica replica() {
        return replica;
    }

    /** Returns the build that runs the current version. */
    public StateMachineProvider build() {
        return replay.build();
    }

    List<StateMachineProvider> builds() {
        return replay.builds();
    }

    public String position() {
        return replay.position();
    }

    /** Whether the entry that is being executed switches from the running version to this one. */
    public boolean isActivating(int version) {
        return entry.inputs().stream()
                .anyMatch(input -> input instanceof Input.Activate activate
                        && activate.from() == replica.version()
                        && activate.to() == version);
    }

    /** Describes an input that has just been executed. */
    public PastEvent event(ReplayedInput input) {
        if (input.isTimer()) {
            return event(PastEvent.Kind.TIMER, rows.timer(input.number()));
        }
        String text = OutputText.input(ByteBuffer.wrap(input.bytes()), build().textFormat());
        return event(PastEvent.Kind.CALL, text, input);
    }

    /** Describes something other than a call, at the current sequence. */
    public PastEvent event(PastEvent.Kind kind, String description) {
        return event(kind, description, null);
    }

    private PastEvent event(PastEvent.Kind kind, String description, @Nullable ReplayedInput call) {
        return new PastEvent(
                kind, replica.sequence(), replica.timestampNanos(), replica.version(), description, call, build());
    }

    /** Tells a person where the replay of a source starts. */
    public void reportStart(PastSource source, PastProgress progress) {
        progress.onMessage("replaying " + source.name() + " from sequence " + (replica.sequence() + 1));
    }

    /** Warns a person if inputs may be missing at the end, and fails unless the question {@code isAnswered}. */
    public void reportEnd(boolean isAnswered, PastProgress progress) throws IOException {
        replay.warning().ifPresent(progress::onMessage);
        if (!isAnswered) {
            throw new IOException("--from is after the last input, or after --until: " + position());
        }
    }

    @Override
    public void close() throws IOException {
        replay.close();
    }
}
