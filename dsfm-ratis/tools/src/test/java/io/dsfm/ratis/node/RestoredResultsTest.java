package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import io.dsfm.ratis.stored.archive.LogChunk;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore gives no sequence a second result. The test writes the log, in which entry N has the time N seconds. */
final class RestoredResultsTest {

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final Origin ORIGIN = new Origin("old", 7, "n1", LedgerMachine.APPLICATION, 1);

    private final List<InputBatch> log = new ArrayList<>();
    private long requests;
    private int restores;
    private boolean isStateChecked;

    @TempDir
    Path directory;

    RestoredResultsTest() {
        append(new Input.OpenSession(5, 1));
    }

    @Test
    void aRestoreThatStopsInsideAnEntryIsCheckedAgainstItsCheckpoint() throws Exception {
        submit("one");
        cover("plain");
        submit("differ", "three");
        cover("plain");

        assertThat(restore("plain", backup(), RestorePoint.at(2)).sequence()).isEqualTo(2);
        assertThatThrownBy(() -> restore("deviant", backup(), RestorePoint.at(2)))
                .hasMessageContainingAll("does not reproduce", "--until 1 stops");
        assertThat(restore("deviant", backup(), RestorePoint.at(1)).sequence()).isEqualTo(1);
    }

    @Test
    void aRestoreToATimeIsCheckedAgainstALaterCheckpoint() throws Exception {
        submit("differ");
        submit("two");
        submit();
        cover("plain");

        assertThat(restore("plain", backup(), atEntry(2)).sequence()).isEqualTo(1);
        assertThatThrownBy(() -> restore("deviant", backup(), atEntry(2))).hasMessageContaining("does not reproduce");
        assertThatThrownBy(() -> restore("deviant", archive(), atEntry(2))).hasMessageContaining("does not reproduce");
    }

    @Test
    void aRestoreIsCheckedAgainstARecordedStateUnlessAChoiceRevokesIt() throws Exception {
        append(new Input.ChangeSettings(new Settings(100 * SECOND_NANOS, 10, 10, 1 << 10, 2)));
        submit("one", "two");
        append(List.of(new Input.StateCheckpoint(2, 42), checkpoint("plain", 2)), new byte[0]);
        append(new Input.Decision(DecisionKind.HALT_STATE, 2, 0));
        append(new Input.Decision(DecisionKind.CHOOSE_STATE, 2, 42));
        assertThatThrownBy(() -> restore("plain", backup(), atEntry(4))).hasMessageContaining("state there differs");

        append(new Input.Decision(DecisionKind.CHOOSE, 2, checkpoint("plain", 2).chainDigest()));
        assertThat(restore("plain", archive(), RestorePoint.END).sequence()).isEqualTo(2);
    }

    @Test
    void aRestoreIsCheckedAgainstTheNextRecordedState() throws Exception {
        append(new Input.ChangeSettings(new Settings(100 * SECOND_NANOS, 10, 10, 1 << 10, 2)));
        submit("one", "two");
        recordState();
        submit("three");
        cover("plain");
        restore("drifting", backup(), RestorePoint.END);
        assertThat(isStateChecked).isFalse();
        submit("four", "differ", "throw");
        recordState();

        for (RestorePoint until : List.of(RestorePoint.at(3), RestorePoint.at(4), RestorePoint.at(6), atEntry(5))) {
            assertThatThrownBy(() -> restore("drifting", backup(), until))
                    .hasMessageContainingAll("state there differs", "--until 2 stops");
            restore("plain", archive(), until);
            assertThat(isStateChecked).isTrue();
        }
        assertThat(restore("drifting", backup(), RestorePoint.at(2)).sequence()).isEqualTo(2);
        for (String failsLater : List.of("deviant", "broken")) {
            assertThat(restore(failsLater, backup(), RestorePoint.at(3)).sequence())
                    .isEqualTo(3);
            assertThat(isStateChecked).isFalse();
        }
    }

    private void recordState() throws Exception {
        cover("plain");
        Restored state = restore("plain", backup(), RestorePoint.END);
        append(new Input.StateCheckpoint(state.sequence(), state.digest()));
    }

    @Test
    void aRestoreCanStopBetweenTwoTimersOfOneEntry() throws Exception {
        submit("timer 1", "timer 2", "timer 3");
        append(new Input.FireTimers(2));
        submit("six");
        cover("plain");

        assertThat(restore("plain", backup(), RestorePoint.at(4)).sequence()).isEqualTo(4);
    }

    @Test
    void anInputAfterTheCheckpointIsNotExecuted() throws Exception {
        submit("one", "throw");
        append(checkpoint("plain", 1));

        assertThat(restore("broken", backup(), RestorePoint.at(1)).sequence()).isEqualTo(1);
    }

    @Test
    void onlyASequenceRestoresADisputedResult() throws Exception {
        halt();

        assertThatThrownBy(() -> restore("deviant", backup(), RestorePoint.END))
                .hasMessageContainingAll("halted", "--until 3 keeps", "--until 1 drops");
        assertThatThrownBy(() -> restore("deviant", archive(), atEntry(3))).hasMessageContaining("halted");
        assertThat(restore("plain", backup(), atEntry(2)).sequence()).isEqualTo(1);
        assertThat(restore("deviant", backup(), RestorePoint.at(3)).sequence()).isEqualTo(3);

        append(new Input.Decision(DecisionKind.UPHOLD, 3, 0));
        assertThat(restore("deviant", archive(), atEntry(3)).sequence()).isEqualTo(2);
    }

    @Test
    void anArchiveRestoresTheChosenResultsAndSkipsARevokedSnapshot() throws Exception {
        halt();
        append(new Input.Decision(DecisionKind.CHOOSE, 2, checkpoint("plain", 2).chainDigest()));
        submit("four");
        cover("plain");
        Archive archive = archive();
        archive.put(new ArchivedSnapshot(3, 2, 3 * SECOND_NANOS).key(), new byte[1]);

        assertThat(restore("plain", archive, RestorePoint.END).sequence()).isEqualTo(4);
        assertThat(restore("plain", archive, RestorePoint.at(3)).sequence()).isEqualTo(3);
        assertThatThrownBy(() -> restore("deviant", archive, atEntry(3))).hasMessageContaining("does not reproduce");
    }

    /** The deviant's output at sequence 2, in entry 3, is released. The halt follows many entries later. */
    private void halt() {
        for (String input : List.of("one", "differ", "three")) {
            submit(input);
            cover("deviant");
        }
        for (int i = 0; i < 10; i++) {
            submit();
        }
        append(new Input.Decision(DecisionKind.HALT, 2, checkpoint("deviant", 2).chainDigest()));
    }

    private static RestorePoint atEntry(long index) {
        return new RestorePoint(Long.MAX_VALUE, index * SECOND_NANOS);
    }

    private void submit(String... texts) {
        List<Input> inputs = new ArrayList<>(List.of(Input.Checkpoint.NONE));
        int offset = 0;
        for (String text : texts) {
            inputs.add(new Input.Submit(
                    5, 1, ++requests, 0, false, offset, text.length(), ReleaseLevel.LOCAL, Owner.NONE, null, ""));
            offset += text.length();
        }
        append(inputs, LedgerMachine.input(String.join("", texts)));
    }

    private void append(Input input) {
        append(List.of(input), new byte[0]);
    }

    private void append(List<Input> inputs, byte[] payloads) {
        long index = log.size() + 1L;
        log.add(InputBatch.of(1, index, index * SECOND_NANOS, inputs, payloads));
    }

    /** Lets the last entry's checkpoint cover all outputs of a variant. */
    private void cover(String variant) {
        InputBatchCodec.replaceCheckpoint(log.get(log.size() - 1).bytes(), checkpoint(variant, Long.MAX_VALUE));
    }

    private Input.Checkpoint checkpoint(String variant, long sequence) {
        try (Replica replica = new Replica(LedgerMachine.provider(variant).create(), 1 << 10)) {
            log.forEach(entry -> replica.execute(entry, sequence, outcome -> {}));
            return new Input.Checkpoint(replica.sequence(), replica.chainDigest());
        }
    }

    private List<BackupEntry> entries() {
        return log.stream()
                .map(entry -> new BackupEntry(1, entry.index(), entry.bytes()))
                .toList();
    }

    private InputStream backup() throws IOException {
        return new ByteArrayInputStream(encode(entries()));
    }

    private byte[] encode(List<BackupEntry> entries) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer =
                new BackupWriter(out, new BackupHeader(0, 1_000L * log.size(), ORIGIN, BackupHeader.NO_SNAPSHOT));
        for (BackupEntry entry : entries) {
            writer.entry(entry);
        }
        writer.end();
        return out.toByteArray();
    }

    /** Archives the initial state, and each entry as a chunk. */
    private Archive archive() throws Exception {
        Archive archive = Archive.open(directory.resolve("archive").toString());
        archive.claim(HexFormat.of().toHexDigits(ORIGIN.identity()));
        archive.put(new ArchivedSnapshot(0, 0, 0).key(), encode(List.of()));
        archive.addDecisions(entries());
        for (BackupEntry entry : entries()) {
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(chunk)) {
                out.write(encode(List.of(entry)));
            }
            archive.put(
                    new LogChunk(entry.index(), entry.index() - 1, 1, entry.index() * SECOND_NANOS).key(),
                    chunk.toByteArray());
        }
        return archive;
    }

    private Restored restore(String variant, Archive archive, RestorePoint until) throws Exception {
        return restore(variant, archive.backup(until, until), until);
    }

    private Restored restore(String variant, InputStream backup, RestorePoint until) throws Exception {
        try (backup;
                TestGroup group = new TestGroup(directory.resolve("new-" + ++restores), variant)) {
            StateMachineProvider provider =
                    variant.equals("drifting") ? new DriftingLedger(3, true) : LedgerMachine.provider(variant);
            Restore restore = new Restore(group.config("n1"), "test.yaml", provider, List.of(), until);
            Restored restored = restore.run(backup, Path.of("test.backup"));
            isStateChecked = restore.isStateChecked();
            return restored;
        }
    }
}
