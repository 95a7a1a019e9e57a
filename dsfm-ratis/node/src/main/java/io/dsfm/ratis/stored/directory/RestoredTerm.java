package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The term that a restore gave this node, which holds the time of that restore.
 *
 * <p>Two restores of one backup under one name have the same group id. A node that is left over from the first has the
 * longer log, so Raft would elect it, and its data would replace the second restore. The terms tell them apart: a restored node
 * {@linkplain #start starts} in a term that holds the time of its start, which follows the restores of all nodes.
 *
 * <p>A node that was restored after its group had started, or by a clock that was ahead, sees the same as beside a leftover node. It
 * follows any leader, so it waits only if the election needs its vote. The operator then deletes the file.
 *
 * @param term 0 if the node was not restored
 */
public record RestoredTerm(long term, Path file) {

    /** Records the stored term of a node that has just been restored. */
    public static void record(RaftDirectory group) throws IOException {
        SmallFile.RESTORED_TERM.write(
                group.path(), StoredVote.read(group.segments()).term() + "\n");
    }

    /** Lets the node vote for any log again. */
    public static void forget(RaftDirectory group) throws IOException {
        SmallFile.RESTORED_TERM.delete(group.path());
    }

    /** Reads the record before Raft starts. At the first start after a restore, it also raises the node's term. */
    public static RestoredTerm start(RaftDirectory group, long epochSeconds) throws IOException {
        long term = read(group);
        if (term > 0 && new StoredVote(term, StoredVote.NO_VOTE).equals(StoredVote.readIfIntact(group.segments()))) {
            new StoredVote(Eras.termAt(term, epochSeconds), StoredVote.NO_VOTE).write(group.segments());
        }
        return new RestoredTerm(term, SmallFile.RESTORED_TERM.in(group.path()));
    }

    private static long read(RaftDirectory group) {
        String text = SmallFile.RESTORED_TERM.readOrIgnore(group.path());
        return text.isEmpty() ? 0 : Long.parseLong(text.strip());
    }

    /**
     * Whether this node has followed no leader since its restore. It must then not adopt another node's watermark, because that of
     * a leftover node would keep every restored node from being elected.
     */
    public boolean isFresh(EntryId ownLast) {
        return term > 0 && Eras.precedesEraOf(ownLast.term(), term);
    }

    /** Whether a candidate's log is from a group that ran before this restore, and this node {@linkplain #isFresh is fresh}. */
    public boolean rejects(EntryId candidateLast, EntryId ownLast) {
        return isFresh(ownLast)
                && !Eras.precedesEraOf(candidateLast.term(), term)
                && Eras.secondsOf(candidateLast.term()) <= Eras.secondsOf(term);
    }
}
