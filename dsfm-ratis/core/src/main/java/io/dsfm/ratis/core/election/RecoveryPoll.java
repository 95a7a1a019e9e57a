package io.dsfm.ratis.core.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the most up-to-date log in the group by asking every node for its last entry, in two consecutive rounds.
 *
 * <p>One round is not enough. A leader may count an entry as covered using an old acknowledgement from a node that has
 * since crashed and lost the entry. If that leader is still leader when it replies to the first round, its reply
 * includes the entry. Otherwise the entry was covered before that reply, so every node that acknowledged it and has not
 * crashed reports it in the second round.
 *
 * <p>The poll needs a reply from every node, so it is a last resort: there is no leader, and so many nodes are
 * recovering that the rest do not form a quorum.
 *
 * <p>Threading: one thread at a time.
 */
public class RecoveryPoll {

    private final int self;
    private final boolean[] hasReplied;
    private Watermark knownAtStart = Watermark.NONE;
    private EntryId newest = EntryId.NONE;
    /** The id of the current round. Each round has a new id, so that stale replies are ignored. */
    private long pollId;

    private boolean isSecondRound;
    private int missing;

    /**
     * Creates an idle poll.
     *
     * @param self this node's index among the {@code nodes} members
     * @param firstPollId a round id above all that earlier runs of this node have used
     */
    public RecoveryPoll(int nodes, int self, long firstPollId) {
        this.self = self;
        this.hasReplied = new boolean[nodes];
        this.pollId = firstPollId - 1;
    }

    public void begin(EntryId ownLast, Watermark known) {
        newest = ownLast;
        knownAtStart = known;
        isSecondRound = false;
        nextRound();
    }

    /**
     * Records a node's reply to round {@code repliedPollId}.
     *
     * @param last the last entry in that node's log, of any kind
     * @return the newest entry in the group if this reply completes the poll, otherwise null
     */
    public @Nullable EntryId onReply(int node, long repliedPollId, EntryId last) {
        if (repliedPollId != pollId || missing == 0 || hasReplied[node]) {
            return null;
        }
        hasReplied[node] = true;
        newest = EntryId.newest(newest, last);
        missing--;
        if (missing > 0) {
            return null;
        }
        if (!isSecondRound && mustAskTwice()) {
            isSecondRound = true;
            nextRound();
            return null;
        }
        return newest;
    }

    boolean mustAskTwice() {
        return true;
    }

    private void nextRound() {
        pollId++;
        Arrays.fill(hasReplied, false);
        hasReplied[self] = true;
        missing = hasReplied.length - 1;
    }

    public long pollId() {
        return pollId;
    }

    public Watermark knownAtStart() {
        return knownAtStart;
    }
}
