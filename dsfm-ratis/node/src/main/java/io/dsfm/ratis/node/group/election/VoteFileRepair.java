package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores Ratis's term-and-vote file from the {@link VoteBackupFile}. A full disk can leave that file empty, and a
 * power failure can revert it, because Ratis does not fsync the directory after replacing it. If the file is unusable and
 * the backup is not intact either, the node rejoins through its peers.
 *
 * <p>Threading: one thread, before the node starts.
 */
public final class VoteFileRepair {

    private static final Logger LOG = LoggerFactory.getLogger(VoteFileRepair.class);

    private VoteFileRepair() {}

    /**
     * Restores the file if it is damaged, missing or older than the backup.
     *
     * @param directory the node's data directory
     * @param segments Ratis's directory for the log and the vote
     * @param isVoter false for a learner or observer, which has never voted if it has no backup
     * @return the node's join state after the repair
     */
    public static JoinState restore(
            Path directory, Path segments, List<String> members, boolean isVoter, JoinState state) throws IOException {
        VoteBackupFile.setAsideIfUnreadable(directory);
        StoredVote recorded = VoteBackupFile.read(directory, members);
        StoredVote stored = StoredVote.readIfIntact(segments);
        if (stored != null) {
            if (recorded != null && isReverted(stored, recorded)) {
                write(segments, recorded, "which a power failure or damage had changed");
            }
            return state;
        }

        boolean isMissing = !Files.exists(segments.resolve(StoredVote.FILE));
        boolean wasDiskFull = StoredVote.isEmptied(segments) && !VoteBackupFile.wasFileIntact(directory);
        boolean isAlone = members.size() == 1;
        if (isMissing && state.status() == JoinStatus.NEW || isAlone && !wasDiskFull) {
            return state; // log recovery reports any damage
        }

        // The peers know in which terms it may have voted, and what it may have acknowledged.
        Files.createDirectories(segments);
        boolean isVoteLost = isVoter && (recorded == null || !VoteBackupFile.isIntact(directory));
        boolean isLogLost = isMissing && SegmentName.in(segments).isEmpty();
        JoinState next = state;
        if ((isVoteLost || isLogLost) && !isAlone && state.status() != JoinStatus.NEW) {
            next = state.withStatus(JoinStatus.JOINING);
            JoinStateFile.write(directory, next);
        }

        if (!wasDiskFull) {
            new DamagedFiles(directory).keepCopy(segments.resolve(StoredVote.FILE));
        }
        // Log recovery raises the term to that of the log.
        StoredVote vote = recorded == null ? new StoredVote(0, StoredVote.NO_VOTE) : recorded;
        write(segments, vote, wasDiskFull ? "which was lost because the disk was full" : "which was damaged");
        return next;
    }

    private static boolean isReverted(StoredVote stored, StoredVote recorded) {
        boolean hasOtherCandidate = recorded.term() == stored.term()
                && !recorded.candidate().equals(StoredVote.NO_VOTE)
                && !recorded.candidate().equals(VoteBackupFile.FORMER_MEMBER)
                && !recorded.equals(stored);
        return recorded.isAfter(stored) || hasOtherCandidate;
    }

    private static void write(Path segments, StoredVote vote, String why) throws IOException {
        vote.write(segments);
        LOG.warn(
                "restored the last vote, {}: file={}, term={}, votedFor={}",
                why,
                segments.resolve(StoredVote.FILE),
                vote.term(),
                vote.candidate());
    }
}
