package io.dsfm.ratis.node.group.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.storage.StoredVote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is left of a vote whose file a full disk has emptied, while the members of the group change. */
final class VoteBackupFileTest {

    @TempDir
    private Path directory;

    @Test
    void aVoteIsForTheSameNodeWhateverTheMembersAreByThen() throws Exception {
        vote(new StoredVote(7, "n4"));

        assertThat(VoteBackupFile.read(directory, List.of("n1", "n2", "n3", "n4")))
                .isEqualTo(new StoredVote(7, "n4"));
        assertThat(VoteBackupFile.read(directory, List.of("n4", "n2"))).isEqualTo(new StoredVote(7, "n4"));
    }

    @Test
    void whoHasVotedForAFormerMemberHasVoted() throws Exception {
        vote(new StoredVote(7, "n4"));

        StoredVote kept = VoteBackupFile.read(directory, List.of("n1", "n2", "n3"));

        assertThat(kept).isNotNull();
        assertThat(kept.candidate()).isNotEqualTo(StoredVote.NO_VOTE).isNotIn("n1", "n2", "n3");
    }

    @Test
    void anInterruptFailsOnlyOneWrite() throws Exception {
        try (VoteBackupFile backup = VoteBackupFile.start(directory, directory.resolve("segments"))) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> backup.write(new StoredVote(1, "n1"))).isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isTrue();

            for (StoredVote vote : List.of(new StoredVote(1, "n1"), new StoredVote(2, "n2"))) {
                backup.write(vote);
                assertThat(VoteBackupFile.read(directory, List.of("n1", "n2"))).isEqualTo(vote);
            }
        }
    }

    /** Ratis replaces its file without forcing the directory: the one before may be there again. */
    @Test
    void aVoteThatAPowerCutHasUndoneIsRestored() throws Exception {
        List<String> members = List.of("n1", "n2", "n3");
        Path segments = Files.createDirectories(directory.resolve("segments"));
        StoredVote given = new StoredVote(7, "n2");
        vote(given);
        new StoredVote(7, StoredVote.NO_VOTE).write(segments);

        VoteFileRepair.restore(directory, segments, members, true, JoinState.empty(1));
        assertThat(StoredVote.read(segments)).isEqualTo(given);

        StoredVote later = new StoredVote(8, StoredVote.NO_VOTE); // not told to anybody, and so not noted
        later.write(segments);
        VoteFileRepair.restore(directory, segments, members, true, JoinState.empty(1));
        assertThat(StoredVote.read(segments)).isEqualTo(later);
    }

    /** Ratis cannot advance a non-voter's term, so such a node could never rejoin. */
    @Test
    void onlyAVoterWithAnEmptiedVoteFileMustRejoin() throws Exception {
        Path segments = Files.createDirectories(directory.resolve("segments"));
        JoinState full = JoinState.empty(1).withStatus(JoinStatus.FULL);
        for (boolean isVoter : List.of(false, true)) {
            Files.write(segments.resolve(StoredVote.FILE), new byte[0]);

            JoinState repaired = VoteFileRepair.restore(directory, segments, List.of("n1", "n2"), isVoter, full);

            assertThat(repaired.status()).isEqualTo(isVoter ? JoinStatus.JOINING : JoinStatus.FULL);
        }
    }

    private void vote(StoredVote vote) throws Exception {
        try (VoteBackupFile record =
                VoteBackupFile.start(directory, Files.createDirectories(directory.resolve("segments")))) {
            record.write(vote);
        }
    }
}
