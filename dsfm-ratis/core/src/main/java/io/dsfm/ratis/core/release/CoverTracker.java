package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.Arrays;

/**
 * Computes the covered index on the leader: the highest index that a majority has appended and executed.
 *
 * <p>An acknowledgement counts only if the node's last executed entry is from the leader's term. The node's log then
 * matches the leader's up to that entry, and once a majority has the entry, so does every later leader. An entry from
 * an older term is covered only indirectly, by a later entry of the current term (Raft §5.4.2, figure 8).
 *
 * <p>A {@code VoteRule.isRecovering recovering} node counts like any other, because it does hold what it acknowledges
 * now. Acknowledgements from before its crash may also still count; {@code VoteRule} compensates when the node votes.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: {@code coveredIndex} never decreases within a term, and is 0 unless this node is the leader.
 */
public class CoverTracker {

    private int self;
    /** By node: the index of its last executed entry from the leader's term, or 0. */
    private long[] executed;

    private long[] sorted;
    private long term;
    private boolean isLeader;
    private boolean areVotersKnown = true;
    private long coveredIndex;

    /** Creates a tracker for a group of {@code nodes} voters, in which this node has index {@code self}. */
    public CoverTracker(int nodes, int self) {
        this.self = self;
        executed = new long[nodes];
        sorted = new long[nodes];
    }

    /**
     * Suspends counting during a change of voters, because a majority of the old voters need not be a majority of the
     * new ones. Entries covered so far precede the configuration entry and commit with it.
     */
    public void onVotersChange() {
        areVotersKnown = false;
    }

    /**
     * Resumes counting with a new set of voters. Covered entries stay covered; later entries are counted from scratch.
     *
     * @param newSelf this node's index among the voters; negative if it is not a voter, and therefore never the leader
     */
    public void onMembers(int nodes, int newSelf) {
        self = newSelf;
        executed = new long[nodes];
        sorted = new long[nodes];
        areVotersKnown = true;
    }

    /** Starts a new term and discards the acknowledgements of the previous one. */
    public void onTerm(long newTerm, boolean leads) {
        term = newTerm;
        isLeader = leads;
        Arrays.fill(executed, 0);
        coveredIndex = 0;
    }

    /**
     * Records an acknowledgement.
     *
     * @param node the voter's index, which may be this node's
     * @param nodeTerm the voter's current term
     * @param lastExecuted the last entry that the voter has appended and executed
     */
    public void onExecuted(int node, long nodeTerm, EntryId lastExecuted) {
        boolean isCounted = isLeader && areVotersKnown && nodeTerm == term && counts(lastExecuted);
        if (!isCounted || lastExecuted.index() <= executed[node]) {
            return;
        }
        executed[node] = lastExecuted.index();
        System.arraycopy(executed, 0, sorted, 0, executed.length);
        Arrays.sort(sorted);
        long heldByMajority = Math.min(sorted[sorted.length - majority()], executed[self]);
        coveredIndex = Math.max(coveredIndex, heldByMajority);
    }

    boolean counts(EntryId lastExecuted) {
        return lastExecuted.term() == term;
    }

    int majority() {
        return executed.length / 2 + 1;
    }

    /** Returns the highest index appended and executed by a majority that includes the leader, or 0. */
    public long coveredIndex() {
        return coveredIndex;
    }
}
