package io.dsfm.ratis.node.group.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule.Verdict;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.node.group.recovery.RecoveryState.Past;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node remembers, by how it ended. */
final class RecoveryStateTest {

    private static final EntryId PROMISED = new EntryId(2, 9);
    private static final EntryId KEPT = new EntryId(2, 6);

    @TempDir
    private Path directory;

    @Test
    void aNodeWhoseProcessWasKilledVotesOnlyForLogsThatReachWhatItAcknowledged() throws Exception {
        open(Past.NONE).acknowledge(PROMISED);

        RecoveryState killed = open(Past.UNKNOWN);

        killed.onLog(KEPT);
        assertThat(killed.isRecovering()).isTrue();
        assertThat(killed.judge(8, new EntryId(2, 8))).isEqualTo(Verdict.BELOW_FLOOR);
        assertThat(killed.judge(9, PROMISED)).isEqualTo(Verdict.GRANTED);
        // Killed once more before it has it back: it was not forgotten.
        RecoveryState again = open(Past.UNKNOWN);
        again.onLog(KEPT);
        assertThat(again.judge(8, new EntryId(2, 8))).isEqualTo(Verdict.BELOW_FLOOR);
        again.onLog(PROMISED);
        assertThat(again.isRecovering()).isFalse();
    }

    @Test
    void afterAPowerCutItVotesForNobodyUntilItWasTold() throws Exception {
        open(Past.NONE).acknowledge(PROMISED);
        Files.delete(directory.resolve("word-given"));

        RecoveryState cut = open(Past.UNKNOWN);

        cut.onLog(KEPT);
        assertThat(cut.judge(9, PROMISED)).isEqualTo(Verdict.VOTER_RECOVERING);
        // And nothing may be written that a later start would take for all there was.
        cut.acknowledge(KEPT);
        assertThat(open(Past.UNKNOWN).judge(9, PROMISED)).isEqualTo(Verdict.VOTER_RECOVERING);
    }

    @Test
    void aNoteOfWhichABitHasChangedCountsAsNone() throws Exception {
        Watermark known = new Watermark(2, 9, 5);
        CleanShutdownFile.write(directory, known);
        Path file = directory.resolve("stopped-in-order");
        byte[] note = Files.readAllBytes(file);
        for (int i = 0; i < note.length; i++) {
            byte[] changed = note.clone();
            changed[i] ^= 1;
            Files.write(file, changed);
            assertThat(CleanShutdownFile.take(directory)).as("byte %s", i).isNull();
        }
        Files.write(file, Arrays.copyOf(note, 24)); // as it was before it had a checksum

        assertThat(CleanShutdownFile.take(directory)).isEqualTo(known);
    }

    @Test
    void aNodeThatWasStoppedInOrderHasForgottenNothing() throws Exception {
        open(Past.NONE).acknowledge(PROMISED);
        CleanShutdownFile.write(directory, new Watermark(2, 9, 5));

        RecoveryState stopped = open(Past.UNKNOWN);

        assertThat(stopped.isRecovering()).isFalse();
        assertThat(stopped.watermark()).isEqualTo(new Watermark(2, 9, 5));
        assertThat(open(Past.UNKNOWN).isRecovering())
                .as("the note is taken once")
                .isTrue();
    }

    @Test
    void aGroupThatReleasesWhatIsCommittedForgetsNothing() throws Exception {
        open(Past.COMMITTED);
        assertThat(open(Past.COMMITTED).isRecovering()).isFalse();
    }

    @Test
    void aNodeThatIsAloneNeedsToAskNobody() throws Exception {
        open(Past.NONE);
        Files.delete(directory.resolve("word-given"));
        RecoveryState alone = RecoveryState.open(directory, Past.UNKNOWN, 1, 0, 1);

        alone.onAlone(KEPT);

        assertThat(alone.isRecovering()).isFalse();
    }

    private RecoveryState open(Past past) throws Exception {
        return RecoveryState.open(directory, past, 3, 0, 1);
    }
}
