package io.dsfm.ratis.core.base.replica;

/**
 * This instance's outputs differ from the results that the leader released.
 *
 * @param sequence the difference is at or before this sequence
 * @param isOfState whether the state differs instead; {@code leaderChainDigest} is then the recorded state digest
 */
public record CheckpointMismatch(long sequence, long chainDigest, long leaderChainDigest, boolean isOfState) {
    public CheckpointMismatch(long sequence, long chainDigest, long leaderChainDigest) {
        this(sequence, chainDigest, leaderChainDigest, false);
    }
}
