package io.dsfm.ratis.node.release.stream;

import io.dsfm.statemachine.Digest64;
import java.util.TreeMap;

/**
 * Checks that the streamed results form one history and match the leader's. A diverged instance is detected only when
 * other instances disagree or the leader's checkpoint arrives, which may be after its results were streamed. Everything
 * sent is then suspect, and that history must not be continued.
 *
 * <p>Threading: one thread.
 */
final class StreamCheck {

    private static final int CHAINS_MAX = 64;

    /** The sequence of the last result, if {@code hasLast}. */
    private long sequence;

    private long chainDigest;
    private boolean hasLast;
    /** The leader's chain digests at which a local instance diverged, for sequences not yet streamed. */
    private final TreeMap<Long, Long> leaderChainDigests = new TreeMap<>();
    /** Whether the last result, and so any result that continues its chain, is wrong. */
    private boolean isWrong;

    enum Verdict {
        /** It continues the previous result's chain. */
        CONTINUES,
        /** It is correct but does not continue the previous result, which was wrong. */
        RESTARTS,
        /** It differs from the leader's history. */
        WRONG
    }

    /** Continues from a restored state. */
    void restart(long restored, long chainDigestThere) {
        sequence = restored;
        chainDigest = chainDigestThere;
        hasLast = true;
        isWrong = false;
        leaderChainDigests.clear();
    }

    /**
     * Checks the next result.
     *
     * @param outputDigest the digest of its output alone
     * @param chain the chain digest through this result, according to the instance that produced it
     */
    Verdict onResult(long resultSequence, long outputDigest, long chain) {
        boolean isNewChain =
                hasLast && resultSequence == sequence + 1 && chain != Digest64.append(chainDigest, outputDigest);
        isWrong = isWrong && !isNewChain;
        sequence = resultSequence;
        chainDigest = chain;
        hasLast = true;
        if (!leaderChainDigests.isEmpty()) { // avoids allocating a map view per result
            leaderChainDigests.headMap(resultSequence).clear();
            Long released = leaderChainDigests.remove(resultSequence);
            isWrong |= released != null && released != chain;
        }
        return isWrong ? Verdict.WRONG : isNewChain ? Verdict.RESTARTS : Verdict.CONTINUES;
    }

    /**
     * Remembers the leader's chain digest for a sequence at which a local instance diverged, unless already streamed.
     */
    void onLeaderChainDigest(long at, long leaderChainDigest) {
        if (at > sequence) {
            leaderChainDigests.put(at, leaderChainDigest);
            if (leaderChainDigests.size() > CHAINS_MAX) {
                leaderChainDigests.pollLastEntry();
            }
        }
    }

    /** Marks the results so far as differing from the leader's. */
    void onWrong() {
        isWrong = true;
    }

    /** Returns the sequence of the last result, or 0. */
    long sequence() {
        return sequence;
    }
}
