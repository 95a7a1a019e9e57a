package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.raft.storage.DamagedLogException;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores Ratis's term-and-vote file from the {@link VoteBackupFile}. A full disk can leave that file empty, and a
 * power failure can revert it, because Ratis does not fsync the directory after replacing it. If the file is empty and
 * there is no backup, as with data from older versions, the node rejoins through its peers.
 *
 * <p>Threading: one thread, before the node starts.
 */
public final class VoteFileRepair {

    private static final Logger LOG = LoggerFactory.getLogger(VoteFileRepair.class);

    private VoteFileRepair() {}

    /**
     * Restores the file if it is empty or older than the backup.
     *
     * @param directory the node's data directory
     * @param segments Ratis's directory for the log and the vote
     * @param snapshot the newest snapshot's last entry, whose index is -1 if there is none
     * @param isVoter false for a learner or observer, which has never voted if it has no backup
     * @return the node's join state after the repair
     */
    public static JoinState restore(
            Path directory, Path segments, EntryId snapshot, List<String> members, boolean isVoter, JoinState state)
            throws IOException {
        StoredVote recorded = VoteBackupFile.read(directory, members);
        if (recorded != null && isReverted(segments, recorded)) {
            recorded.write(segments);
            LOG.warn(
                    "restored the last vote, which a power failure had reverted: file={}, term={}, votedFor={}",
                    segments.resolve(StoredVote.FILE),
                    recorded.term(),
                    recorded.candidate());
            return state;
        }
        if (!StoredVote.isEmptied(segments) || VoteBackupFile.wasFileIntact(directory)) {
            return state; // a file emptied by anything but a full disk is corruption
        }
        SegmentSurvey log = SegmentSurvey.of(segments, snapshot.index());
        if (!log.damage().isEmpty()) {
            return state; // log recovery reports the damage
        }
        long logTerm = Math.max(log.lastTerm(), snapshot.term());
        StoredVote vote =
                recorded != null && recorded.term() >= logTerm ? recorded : new StoredVote(logTerm, StoredVote.NO_VOTE);
        JoinState next = state;
        if (recorded == null && isVoter && members.size() > 1 && state.status() == JoinStatus.FULL) {
            // Rejoin as after a lost disk, but keep the log: the peers know in which terms it may have voted.
            next = state.withStatus(JoinStatus.JOINING);
            JoinStateFile.write(directory, next);
        }
        vote.write(segments);
        LOG.warn(
                "restored the last vote, which was lost because the disk was full: file={}, term={}, votedFor={}",
                segments.resolve(StoredVote.FILE),
                vote.term(),
                vote.candidate());
        return next;
    }

    private static boolean isReverted(Path segments, StoredVote recorded) throws IOException {
        if (!Files.exists(segments.resolve(StoredVote.FILE)) || StoredVote.isEmptied(segments)) {
            return false;
        }
        try {
            return recorded.isAfter(StoredVote.read(segments));
        } catch (DamagedLogException e) {
            return false; // log recovery reports the damage
        }
    }
}
