package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.directory.RestoredTerm;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Applies the {@link VoteRule} to Ratis's elections, both to other candidates and to this node's own candidacy, and
 * backs up each vote.
 *
 * <p>Threading: any thread; only {@link #appliedIndex} blocks.
 */
public final class VoteGuard implements ElectionGuard, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);
    /** How long a candidate waits to finish executing its log. A rejection would cost a whole election. */
    private static final long EXECUTION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long EXECUTION_CHECK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final String self;
    private final Members members;
    private final RecoveryState recovery;
    private final VoteBackupFile votes;
    private final RestoredTerm restored;
    private final RaftStatus log;
    private final Execution execution;
    private final DivisionMonitor division;
    private final FastFailover failover;
    private final DiskWatch disk;
    private final LateCandidacy late;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile @Nullable String leftoverWarning;

    /** Creates the guard of node {@code self}. Closing it closes {@code votes}. */
    public VoteGuard(
            String self,
            Members members,
            RecoveryState recovery,
            VoteBackupFile votes,
            RestoredTerm restored,
            RaftStatus log,
            Execution execution,
            DivisionMonitor division,
            FastFailover failover,
            DiskWatch disk) {
        this.self = self;
        this.members = members;
        this.recovery = recovery;
        this.votes = votes;
        this.restored = restored;
        this.log = log;
        this.execution = execution;
        this.division = division;
        this.failover = failover;
        this.disk = disk;
        this.late = new LateCandidacy(execution, log);
    }

    public void onTick(boolean hasLeader, Duration electionTimeout) {
        late.onTick(hasLeader, electionTimeout);
    }

    /** Names the last candidate that this node has taken for a leftover of an earlier restore, until the node follows a leader. */
    public List<String> warnings() {
        String last = leftoverWarning;
        return last != null && restored.isFresh(log.lastEntry()) ? List.of(last) : List.of();
    }

    @Override
    public long appliedIndex() {
        division.onVoteAsked();
        if (disk.isBlocked()) {
            return VoteRule.UNFIT;
        }
        long deadlineNanos = System.nanoTime() + EXECUTION_WAIT_NANOS;
        while (!hasExecutedItsLog()
                && !late.isAllowed(log.lastEntry())
                && System.nanoTime() - deadlineNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, EXECUTION_CHECK_NANOS);
        }
        EntryId lastLog = log.lastEntry();
        return late.isAllowed(lastLog) ? recovery.candidacyIndex(lastLog.index(), lastLog) : candidacyIndex();
    }

    private boolean hasExecutedItsLog() {
        return execution.executedOfLog() >= execution.feed().lastIndex() || !execution.isFit();
    }

    /** Whether this node knows of no reason why it could not be elected. */
    public boolean isFitToLead() {
        // The members follow the log only on the next tick, and a fast failover may come sooner.
        boolean willVote =
                members.willVote(self) && log.membership().votersNext().contains(self);
        return willVote && !disk.isBlocked() && candidacyIndex() >= 0;
    }

    /** Returns the applied index that this node would report as a candidate. */
    private long candidacyIndex() {
        // Read in this order: entries appended meanwhile must not count as executed.
        EntryId lastLog = log.lastEntry();
        long lastInputs = execution.feed().lastIndex();
        long executed = execution.executedOfLog();
        if (!execution.isFit() || late.isContradicting()) {
            return VoteRule.UNFIT;
        }
        return recovery.candidacyIndex(
                executed >= lastInputs ? Math.max(executed, lastLog.index()) : executed, lastLog);
    }

    @Override
    public long judge(String candidate, long appliedIndex, long lastLogTerm, long lastLogIndex) {
        recovery.learn(execution.release().released().watermark());
        EntryId lastLog = new EntryId(lastLogTerm, lastLogIndex);
        VoteRule.Verdict verdict = recovery.judge(appliedIndex, lastLog);
        long watermarkIndex = recovery.watermark().index();
        if (restored.rejects(lastLog, log.lastEntry())) {
            String what = "rejected a candidate whose group ran before this node was restored: candidate=" + candidate
                    + "; if the candidate is left over from an earlier restore, stop it; if it belongs to this restore, start"
                    + " the other voters, or delete " + restored.file() + " and restart this node";
            leftoverWarning = what;
            warning.log(LOG, Level.WARN, what, what);
            return watermarkIndex;
        }
        if (verdict == VoteRule.Verdict.GRANTED) {
            return GRANTED;
        }
        String applied =
                appliedIndex >= 0 ? Long.toString(appliedIndex) : appliedIndex == VoteRule.UNKNOWN ? "unknown" : "none";
        String what = "rejected a candidate because " + verdict.reason() + ": candidate=" + candidate;
        warning.log(LOG, Level.INFO, what, what + ", appliedIndex=" + applied + ", releasedIndex=" + watermarkIndex);
        failover.onCandidateRejected();
        return watermarkIndex;
    }

    @Override
    public void onShorterLog(String candidate) {
        failover.onShorterLog();
    }

    @Override
    public void onVoted(long term, String candidate) throws IOException {
        votes.write(new StoredVote(term, candidate));
    }

    @Override
    public void onRefused(String voter, long watermarkIndex) {
        String what = "a voter rejected this node's candidacy: voter=" + voter;
        warning.log(LOG, Level.INFO, what, what + ", releasedIndex=" + watermarkIndex);
        if (!restored.isFresh(log.lastEntry())) {
            recovery.learn(new Watermark(0, watermarkIndex, 0));
        }
    }

    @Override
    public void onRemoved() {
        division.onRemoved();
    }

    @Override
    public void close() {
        try {
            votes.close();
        } catch (IOException e) {
            LOG.debug("could not close the vote backup file", e);
        }
    }
}
