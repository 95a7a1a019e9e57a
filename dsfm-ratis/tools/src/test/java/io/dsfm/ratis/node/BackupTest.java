package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.verify.BackupCheck;
import io.dsfm.ratis.stored.verify.Findings;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups of groups that run. */
@Tag("slow")
final class BackupTest extends BackedUpGroup {

    @Test
    void hasAllThatWasAnsweredBeforeThoughTheNodeTakesSnapshotsMeanwhile() throws Exception {
        group.start();
        submit(200, 20);
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            for (int round = 0; round < 5; round++) {
                submitQuietly(600, 20);
                List.of("n1", "n2", "n3").forEach(this::takeSnapshot);
            }
        });
        int backups = 0;
        do {
            String leader = group.awaitLeader();
            String node = backups % 2 == 0 ? leader : group.othersThan(leader).get(0);
            long before = group.status(leader).getReleasedIndex();
            byte[] backup = backUp(node);
            Findings findings = check(backup);
            assertThat(findings.damage()).isEmpty();
            assertThat(findings.subject()).contains("group test").contains("taken from " + node);
            assertThat(lastIndex(backup)).isGreaterThanOrEqualTo(before);
            backups++;
        } while (!load.isDone());
        load.get();
        assertThat(backups).isPositive();
    }

    @Test
    void aFollowerThatLacksWhatIsWantedCatchesUpFirst() throws Exception {
        group.start();
        submit(100, 20);
        String leader = group.awaitLeader();
        String node = group.othersThan(leader).get(0);
        group.isolate(node);
        submit(300, 20);
        long throughIndex = group.answeredIndex();

        try (NodeClient client =
                NodeClient.connect(group.config(node).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            CompletableFuture<BackupPiece> piece = client.backup(throughIndex, false);
            assertThat(group.status(node).getCommitIndex()).isLessThan(throughIndex);
            assertThat(piece).isNotDone();
            group.heal();
            BackupPiece next = piece.get(30, TimeUnit.SECONDS);
            while (next.getData().isEmpty()) { // it may catch up for longer than a question waits
                next = client.backup(next).get(30, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void aNodeSendsSomeAtATimeAndForgetsThoseThatNobodyKnows() throws Exception {
        group.start();
        submit(400, 20);
        try (NodeClient client =
                NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            assertThatThrownBy(() -> client.backup(
                                    BackupPiece.newBuilder().setBackupId(12).build())
                            .get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("unknown backup");
            submit(4_000, 40);
            group.awaitCaughtUp();
            List<BackupPiece> begun = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                begun.add(client.backup(0, false).get(30, TimeUnit.SECONDS));
            }
            assertThat(begun).noneMatch(BackupPiece::getLast);
            assertThatThrownBy(() -> client.backup(0, false).get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("too many concurrent backups");
            BackupPiece next = begun.get(0);
            while (!next.getLast()) {
                next = client.backup(next).get(30, TimeUnit.SECONDS);
            }
            TestGroup.eventually("there is room for another", () -> isTaken(client));
        }
    }

    @Test
    void isTheSameWhoeverLeadsMeanwhile() throws Exception {
        group.start();
        submit(1_600, 40);
        long digest = group.digestsAt(1_600).get(0);
        group.awaitCaughtUp();
        String leader = group.awaitLeader();
        long throughIndex = group.answeredIndex();
        try (NodeClient client = connect(group.othersThan(leader).get(0))) {
            BackupPiece first = client.backup(throughIndex, false).get(30, TimeUnit.SECONDS);
            assertThat(first.getLast()).isFalse();
            group.stop(leader);
            submit(100, 20);

            Restored restored = restore(receive(client, first), "n1");

            assertThat(restored.sequence()).isEqualTo(1_600);
            assertThat(restored.digest()).isEqualTo(digest);
        }
    }

    @Test
    void hasNothingThatItsSourceHadToTakeBackMeanwhile() throws Exception {
        group.start();
        submit(1_600, 40);
        long digest = group.digestsAt(1_600).get(0);
        group.awaitCaughtUp();
        String source = group.awaitLeader();
        try (RawConnection cutOff =
                        new RawConnection(group.config(source).self().clientAddress());
                NodeClient client = connect(source)) {
            long session = cutOff.open(900).getSessionId();
            group.isolate(source);
            for (int number = 1; number <= 20; number++) {
                cutOff.sendRequest(900, session, number, "of a minority");
            }
            TestGroup.eventually("the source has what no majority has", () -> sequence(source) > 1_600);
            BackupPiece first = client.backup(0, false).get(30, TimeUnit.SECONDS);
            assertThat(first.getLast()).isFalse();
            String next = group.awaitLeaderOtherThan(source);
            group.heal();
            submit(100, 20);
            long committed = group.status(next).getCommitIndex();
            TestGroup.eventually(
                    "the source has the log of the others",
                    () -> group.status(source).getCommitIndex() >= committed);

            Restored restored = restore(receive(client, first), "n1");

            assertThat(restored.sequence()).isEqualTo(1_600);
            assertThat(restored.digest()).isEqualTo(digest);
        }
    }

    private static boolean isTaken(NodeClient client) {
        return client.backup(0, false)
                .handle((piece, failure) -> failure == null)
                .join();
    }

    private static long lastIndex(byte[] backup) throws Exception {
        BackupReader reader = new BackupReader(new ByteArrayInputStream(backup));
        SnapshotFile.Identity identity = new SnapshotFile.Identity("test", LedgerMachine.APPLICATION, 1);
        long[] last = {0};
        if (reader.header().hasSnapshot()) {
            SnapshotFile.readVerified(
                    reader.snapshot(),
                    reader.header().snapshotBytes(),
                    identity,
                    (version, content) ->
                            last[0] = SnapshotHeader.readFrom(content).index());
            reader.snapshot().readAllBytes();
        }
        for (BackupEntry entry = reader.next(); entry != null; entry = reader.next()) {
            assertThat(entry.index()).isGreaterThan(last[0]);
            last[0] = entry.index();
        }
        return last[0];
    }

    private static Findings check(byte[] backup) throws Exception {
        return BackupCheck.of(Path.of("test.backup"), new ByteArrayInputStream(backup));
    }

    @Test
    void anArchiveNeverGetsAnExecutedEntryThatIsLaterTruncated() throws Exception {
        group.start();
        submit(20, 20);
        group.awaitCaughtUp();
        String source = group.awaitLeader();
        try (RawConnection cutOff =
                new RawConnection(group.config(source).self().clientAddress())) {
            long session = cutOff.open(900).getSessionId();
            group.isolate(source);
            cutOff.sendRequest(900, session, 1, "of a minority");
            TestGroup.eventually("the source has executed the input", () -> sequence(source) > 20);
            TestGroup.eventually(
                    "its entry is applied",
                    () -> group.status(source).getAppliedIndex()
                            > group.status(source).getCommitIndex());
            List<String> isolated = archivedLog(source);
            group.awaitLeaderOtherThan(source);
            group.heal();
            submit(20, 20);
            group.awaitCaughtUp();

            assertThat(isolated).isNotEmpty().noneMatch(entry -> entry.contains("of a minority"));
            assertThat(archivedLog(source))
                    .startsWith(isolated.toArray(String[]::new))
                    .noneMatch(entry -> entry.contains("of a minority"));
        }
    }

    private List<String> archivedLog(String node) throws Exception {
        try (NodeClient client = connect(node)) {
            var request = BackupRequest.newBuilder()
                    .setArchive(ArchivePosition.getDefaultInstance())
                    .setLog(true);
            byte[] chunk = receive(client, client.backup(request).get());
            return new BackupReader(new ByteArrayInputStream(chunk))
                    .entries().stream()
                            .map(entry -> entry.term() + " " + entry.index() + " "
                                    + new String(entry.inputs(), StandardCharsets.ISO_8859_1))
                            .toList();
        }
    }
}
