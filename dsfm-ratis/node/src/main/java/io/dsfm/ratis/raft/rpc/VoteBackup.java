package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs a vote up while Ratis stores it, so that the vote waits for the time of one fsync. That time also sets the
 * {@link ElectionTimeouts}.
 *
 * <p>Threading: called under the division's monitor, which its caller holds until the backup has ended.
 */
final class VoteBackup {

    private static final Logger LOG = LoggerFactory.getLogger(VoteBackup.class);

    private final RaftServer.Division division;
    private final ElectionGuard guard;
    private final ElectionTimeouts timeouts;

    VoteBackup(RaftServer.Division division, ElectionGuard guard, ElectionTimeouts timeouts) {
        this.division = division;
        this.guard = guard;
        this.timeouts = timeouts;
    }

    /** The result never fails. A failed backup is repeated before the vote is sent. */
    CompletableFuture<?> begin(RaftStorageMetadata vote) {
        String candidate = vote.getVotedFor().toString();
        if (candidate.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Long> stored = CompletableFuture.supplyAsync(
                () -> write(vote.getTerm(), candidate), task -> Daemons.start("vote-backup", task));
        if (!division.getInfo().isCandidate()) {
            return stored;
        }
        RatisState.endFirstElection(division);
        return stored.thenAccept(nanos -> timeouts.onCampaign(vote.getTerm(), nanos));
    }

    /** Returns the time that it took. */
    private long write(long term, String candidate) {
        long startNanos = System.nanoTime();
        try {
            guard.onVoted(term, candidate);
        } catch (IOException | RuntimeException e) {
            LOG.debug("could not back up a vote: term={}", term, e);
        }
        return System.nanoTime() - startNanos;
    }
}
