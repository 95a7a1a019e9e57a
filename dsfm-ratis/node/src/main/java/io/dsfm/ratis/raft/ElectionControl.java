package io.dsfm.ratis.raft;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.peer.PeerException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Starts, ends and withholds this node's elections. No call can make the node vote twice in a term. Votes for other
 * nodes are subject to the {@link ElectionGuard}.
 *
 * <p>Threading: any thread that is not in a {@link RaftListener} callback, unless a method says otherwise. Calls may
 * wait for the replica's lock, and those that change the term wait for the disk.
 */
public interface ElectionControl {

    /** Enables or disables campaigning after an election timeout. Any thread; does not block. */
    void setEnabled(boolean isEnabled);

    /**
     * Keeps a lone voter from electing itself until {@link #startFirstElection}. Call it no later than in
     * {@link RaftListener#onOpening}.
     */
    void deferFirstElection();

    /** Ends {@link #deferFirstElection}, and campaigns. */
    void startFirstElection() throws IOException;

    /** Acts as if the election timeout had expired, unless this node has seen an election. Elections must be enabled. */
    void expireFirstTimeout() throws IOException;

    /** Campaigns at once, without a pre-vote, to succeed {@code leader}. Returns false if the replica refuses. */
    boolean startElection(String leader) throws IOException;

    /**
     * Turns a candidate back into a follower with a running election timer.
     *
     * @throws IOException if the new term cannot be stored; the node becomes a follower anyway
     */
    void abandonElection() throws IOException;

    /**
     * Durably advances this node to {@code term} with a vote for itself, unless it has voted in that term or passed it.
     * It then cannot cast a new vote in that term or an earlier one.
     */
    void advanceTerm(long term) throws IOException;

    /**
     * Asks a node where its log ends, without affecting its term or vote. Does not block, and completes on a network
     * thread.
     *
     * @param last this node's last entry
     */
    CompletableFuture<EntryId> probe(String node, EntryId last);

    /**
     * Transfers leadership. Completes on a thread of its own once {@code node} leads. Fails with a
     * {@link PeerException} if this node does not lead.
     */
    CompletableFuture<Void> transfer(String node, long timeoutMillis);

    /**
     * Sends nothing more as the leader of {@code term}, as if this node were cut off. The followers then elect another
     * leader. Any thread; needs neither the replica's lock nor the disk.
     */
    void fallSilent(long term);

    /** The followers that have replied within the given time, the latest first. Empty unless this node leads. */
    List<String> responsiveFollowers(long silentMillisMax);
}
