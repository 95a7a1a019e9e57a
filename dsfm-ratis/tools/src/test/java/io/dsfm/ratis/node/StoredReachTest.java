package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is left of a group whose nodes are gone. */
@Tag("slow")
final class StoredReachTest extends BackedUpGroup {

    @Test
    void tellsWhichNodeReachesFurthestAndMakesABackupOfIt() throws Exception {
        group.start();
        submit(300, 20);
        group.digestsAt(300);
        takeSnapshot("n1");
        group.awaitCaughtUp();
        String behind = group.othersThan(group.awaitLeader()).get(0);
        group.stop(behind);
        submit(200, 20);
        long digest = group.digestsAt(500).get(0);
        group.awaitCaughtUp();
        group.othersThan(behind).forEach(group::stop);

        RecoverableData less = RecoverableData.of(directory.resolve(behind));
        RecoverableData more =
                RecoverableData.of(directory.resolve(group.othersThan(behind).get(0)));

        assertThat(more.last()).isGreaterThan(less.last());
        assertThat(more.timestampNanos()).isGreaterThan(less.timestampNanos());
        assertThat(more.releasedSequence()).isEqualTo(500);
        assertThat(less.releasedSequence()).isEqualTo(300);
        assertThat(more.joinState().identity())
                .isEqualTo(less.joinState().identity())
                .isNotZero();
        assertThat(more.isIntact()).isTrue();
        Restored restored = restore(backup(more), "n1");
        assertThat(restored.sequence()).isEqualTo(500);
        assertThat(restored.digest()).isEqualTo(digest);
    }

    @Test
    void takesWhatIsWholeBeforeTheDamage() throws Exception {
        group.start();
        submit(1_000, 40);
        group.digestsAt(1_000);
        stopAll();
        List<Path> segments = find("n1", "log_.*");
        long before = Long.parseLong(
                segments.get(segments.size() - 2).getFileName().toString().replaceAll(".*-", ""));
        VerifyTest.flip(segments.get(segments.size() - 1));

        RecoverableData reach = RecoverableData.of(directory.resolve("n1"));

        assertThat(reach.last().index()).isGreaterThanOrEqualTo(before);
        // In a short segment, the bit may be in the last entry. That looks like a torn write, so the entry counts as
        // missing.
        long lost = reach.last().index() + 1;
        assertThat(reach.damage())
                .containsAnyOf(
                        segments.get(segments.size() - 1).toString(),
                        "entries " + lost + " to " + lost + " are missing at the end of the log");
        assertThat(restore(backup(reach), "n1").sequence()).isBetween(1L, 1_000L);
    }

    @Test
    void aGapInTheLogCostsOnlyWhatIsBehindIt() throws Exception {
        group.start();
        submit(400, 20);
        group.digestsAt(400);
        takeSnapshot("n1");
        submit(1_000, 20);
        group.digestsAt(1_400);
        stopAll();
        List<Path> segments = find("n1", "log_.*");
        Files.delete(segments.get(segments.size() - 3));

        RecoverableData reach = RecoverableData.of(directory.resolve("n1"));

        assertThat(reach.damage()).contains("are missing before " + segments.get(segments.size() - 2));
        assertThat(reach.isIntact()).isFalse();
        assertThat(restore(backup(reach), "n1").sequence()).isBetween(401L, 1_399L);

        for (Path segment : segments.subList(0, segments.size() - 3)) {
            Files.delete(segment);
        }
        RecoverableData snapshot = RecoverableData.of(directory.resolve("n1"));
        assertThat(restore(backup(snapshot), "n2").sequence()).isEqualTo(400);
    }

    @Test
    void aNodeWhoseLogLacksResultsThatHadLeftIsNotWhole() throws Exception {
        group.start();
        submit(1_000, 40);
        group.digestsAt(1_000);
        stopAll();
        List<Path> segments = find("n1", "log_.*");
        Files.delete(segments.get(segments.size() - 1));
        Files.delete(segments.get(segments.size() - 2));

        RecoverableData reach = RecoverableData.of(directory.resolve("n1"));

        assertThat(reach.damage()).contains("are missing at the end of the log, although their results were released");
        assertThat(reach.isIntact()).isFalse();
    }

    @Test
    void aNodeThatWasStillGettingItsDataDoesNotCount() throws Exception {
        group.start();
        submit(100, 20);
        stopAll();
        Path membership = directory.resolve("n1/membership");
        Files.writeString(
                membership,
                Files.readString(membership)
                        .replaceFirst("# checksum .*\n", "")
                        .replace("standing=full", "standing=joining"));

        assertThat(RecoverableData.of(directory.resolve("n1")).isIntact()).isFalse();
        assertThat(RecoverableData.of(directory.resolve("n2")).isIntact()).isTrue();
    }

    private static byte[] backup(RecoverableData reach) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        reach.backUp(out);
        return out.toByteArray();
    }
}
