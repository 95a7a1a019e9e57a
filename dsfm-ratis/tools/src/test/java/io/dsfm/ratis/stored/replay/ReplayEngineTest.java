package io.dsfm.ratis.stored.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredLog;
import io.dsfm.ratis.stored.replay.ReplayEngine.Extent;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where a replay ends, and what its listeners see. Each request is one byte, and entry N has the time N seconds. */
final class ReplayEngineTest {

    private static final long CLIENT = 5;
    private static final long FIRST_SESSION = 1;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long TAKEN_MILLIS = 10_000;
    private static final byte POISON = -1;

    private final List<InputBatch> log = new ArrayList<>();
    private final List<String> seen = new ArrayList<>();
    private final Replica replica = new Replica(new Echo(), 1 << 10);
    private long requests;

    ReplayEngineTest() {
        append(new Input.OpenSession(CLIENT, 1));
    }

    @Test
    void stopsInsideAnEntryAtTheLastSequence() throws Exception {
        submit(1, 2, 3);
        submit(4);

        ReplayEngine engine = run(backup(), RestorePoint.at(2));

        assertThat(seen).containsExactly("before 1", "after 1", "before 2", "result 1", "result 2", "after 2");
        assertThat(engine.endedBeforeSequence()).isFalse();
    }

    @Test
    void readsNothingAfterTheLastSequence() throws Exception {
        submit(1);
        byte[] truncated = Arrays.copyOf(bytes(), bytes().length - 1);

        run(history(truncated), RestorePoint.at(1));

        assertThat(replica.sequence()).isEqualTo(1);
        ReplayEngine toTheEnd = new ReplayEngine(history(truncated), RestorePoint.END, Extent.ALL)
                .add(new Replica(new Echo(), 1 << 10));
        assertThatThrownBy(toTheEnd::run).isInstanceOf(DamagedBackupException.class);
    }

    @Test
    void readsNoEntryIfTheStartingStateIsTheLastSequence() throws Exception {
        run(backup(), RestorePoint.at(0));

        assertThat(seen).isEmpty();
    }

    @Test
    void includesAnEntryAtTheLastTimeButNoLaterOne() throws Exception {
        submit(1);
        submit(2);

        ReplayEngine engine = run(backup(), new RestorePoint(Long.MAX_VALUE, 2 * SECOND_NANOS));

        assertThat(replica.sequence()).isEqualTo(1);
        assertThat(engine.endedBeforeTime()).isFalse();
    }

    @Test
    void tellsThatTheHistoryEndsBeforeASequence() throws Exception {
        submit(1);

        assertThat(run(backup(), RestorePoint.at(2)).endedBeforeSequence()).isTrue();
    }

    @Test
    void anIdleGroupsBackupReachesTheTimeAtWhichItWasTaken() throws Exception {
        ReplayEngine engine = run(backup(), new RestorePoint(Long.MAX_VALUE, 10 * SECOND_NANOS));

        assertThat(engine.endedBeforeTime()).isFalse();
    }

    @Test
    void aBackupDoesNotReachALaterTime() throws Exception {
        ReplayEngine engine = run(backup(), new RestorePoint(Long.MAX_VALUE, 11 * SECOND_NANOS));

        assertThat(engine.endedBeforeTime()).isTrue();
    }

    @Test
    void executesUncommittedCheckpointsButOnlyCountsUncommittedChanges() throws Exception {
        submit(1);
        append(new Input.Checkpoint(1, chainDigestOfTheLog()));
        submit(2, 3);
        append(new Input.Checkpoint(3, 0));
        submit(4);

        ReplayEngine engine = run(new CommittedThrough(backup(), 1), RestorePoint.END);

        assertThat(seen).endsWith("result 1", "after 2", "before 3", "after 3");
        assertThat(engine.omittedChanges()).isEqualTo(3);
    }

    @Test
    void executesUncommittedChangesOnRequest() throws Exception {
        submit(1);
        submit(2);

        new ReplayEngine(new CommittedThrough(backup(), 1), RestorePoint.END, Extent.ALL)
                .add(replica)
                .run();

        assertThat(replica.sequence()).isEqualTo(2);
    }

    @Test
    void aMismatchIsReportedInsteadOfTheEntrysEnd() throws Exception {
        submit(1);
        append(new Input.Checkpoint(1, chainDigestOfTheLog() + 1));

        run(backup(), RestorePoint.END);

        assertThat(seen).endsWith("before 3", "mismatch 1");
    }

    @Test
    void theCheckOfReleasedResultsEndsTheReplayAtAMismatch() throws Exception {
        submit(1);
        append(new Input.Checkpoint(1, chainDigestOfTheLog() + 1));
        submit(2);
        ReplayEngine engine = new ReplayEngine(backup(), RestorePoint.END, Extent.ALL)
                .add(replica, new ReleasedResultsCheck(replica));

        assertThatThrownBy(engine::run)
                .isInstanceOfSatisfying(
                        MismatchException.class, e -> assertThat(e.sequence()).isEqualTo(1));
        assertThat(replica.sequence()).isEqualTo(1);
    }

    @Test
    void anExceptionOfTheStateMachineEndsTheReplay() {
        submit(1, POISON, 3);

        assertThatThrownBy(() -> run(backup(), RestorePoint.END)).isInstanceOf(ExecutionException.class);
        assertThat(seen).endsWith("before 2", "result 1");
    }

    @Test
    void replicasRunInLockstepUntilTheCallerStops() throws Exception {
        submit(1);
        submit(2);
        Replica second = new Replica(new Echo(), 1 << 10);

        new ReplayEngine(backup(), RestorePoint.END, Extent.ALL)
                .add(replica)
                .add(second)
                .run(entry -> {
                    seen.add(replica.sequence() + "/" + second.sequence());
                    return entry.index() < 2;
                });

        assertThat(seen).containsExactly("0/0", "1/1");
    }

    private ReplayEngine run(History history, RestorePoint until) throws Exception {
        ReplayEngine engine = new ReplayEngine(history, until, Extent.COMMITTED).add(replica, new Transcript());
        engine.run();
        return engine;
    }

    private void append(Input input) {
        append(List.of(input), new byte[0]);
    }

    private void append(List<Input> inputs, byte[] payloads) {
        long index = log.size() + 1L;
        log.add(InputBatch.of(1, index, index * SECOND_NANOS, inputs, payloads));
    }

    private void submit(int... values) {
        List<Input> inputs = new ArrayList<>();
        byte[] payloads = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            payloads[i] = (byte) values[i];
            requests++;
            inputs.add(new Input.Submit(
                    CLIENT, FIRST_SESSION, requests, 0, false, i, 1, ReleaseLevel.LOCAL, Owner.NONE, null, ""));
        }
        append(inputs, payloads);
    }

    private long chainDigestOfTheLog() {
        Replica leader = new Replica(new Echo(), 1 << 10);
        log.forEach(entry -> leader.execute(entry, outcome -> {}));
        return leader.chainDigest();
    }

    private byte[] bytes() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Origin origin = new Origin("group", 1, "n1", "echo", 1);
        BackupWriter writer =
                new BackupWriter(out, new BackupHeader(1, TAKEN_MILLIS, origin, BackupHeader.NO_SNAPSHOT));
        for (InputBatch entry : log) {
            writer.entry(new BackupEntry(entry.term(), entry.index(), entry.bytes()));
        }
        writer.end();
        return out.toByteArray();
    }

    private History backup() throws IOException {
        return history(bytes());
    }

    private static History history(byte[] backup) throws IOException {
        return History.of(new BackupReader(new ByteArrayInputStream(backup)), Path.of("no-jars"));
    }

    private final class Transcript implements EntryListener {
        @Override
        public void beforeEntry(InputBatch entry) {
            seen.add("before " + entry.index());
        }

        @Override
        public void onOutcome(Outcome outcome) {
            if (outcome.isNewResult()) {
                seen.add("result " + replica.sequence());
            }
        }

        @Override
        public void afterEntry(InputBatch entry) {
            seen.add("after " + entry.index());
        }

        @Override
        public void onMismatch(CheckpointMismatch mismatch) {
            seen.add("mismatch " + mismatch.sequence());
        }
    }

    /** A history whose end is uncommitted, as a data directory's may be. */
    private record CommittedThrough(History all, long committedSequence) implements History {
        @Override
        public boolean isCommitted(InputBatch entry, long sequence) {
            return sequence < committedSequence;
        }

        @Override
        public SnapshotFile.Identity identity() {
            return all.identity();
        }

        @Override
        public Path directory() {
            return all.directory();
        }

        @Override
        public boolean hasSnapshot() {
            return false;
        }

        @Override
        public long snapshotBytes() {
            return 0;
        }

        @Override
        public void readSnapshot(SnapshotFile.Reader state) {}

        @Override
        public void readEntries(StoredLog.BatchReader entries) throws IOException, DamagedDataException {
            all.readEntries(entries);
        }

        @Override
        public boolean reaches(long timestampNanos) {
            return false;
        }

        @Override
        public void close() {}
    }

    private static final class Echo implements StateMachine {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            byte value = input.get();
            if (value == POISON) {
                throw new IllegalStateException("poison");
            }
            outputs.reply(new byte[] {value});
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }
}
