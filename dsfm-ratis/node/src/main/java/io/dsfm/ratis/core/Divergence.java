package io.dsfm.ratis.core;

import org.jspecify.annotations.Nullable;

/**
 * Two instances disagree, so at least one has a bug.
 *
 * @param firstInstance the ordinal of the instance that finished first, or {@link #LEADER}
 * @param otherInstance the ordinal of the instance that disagrees with it
 * @param sequence the last input at or before the divergence
 * @param index the log index of that input
 * @param description a human-readable description of both outcomes
 * @param clientId the input's client; 0 for a timer, or if the divergence is not tied to one input
 * @param number the request number or timer id, or 0
 * @param outputs the two outputs, if both exist and differ
 */
public record Divergence(
        int firstInstance,
        int otherInstance,
        long sequence,
        long index,
        String description,
        long clientId,
        long number,
        @Nullable Outputs outputs) {

    /** The encoded outputs of the two instances. */
    public record Outputs(byte[] first, byte[] other) {}

    /** Creates a divergence that is not tied to one input. */
    public Divergence(int firstInstance, int otherInstance, long sequence, long index, String description) {
        this(firstInstance, otherInstance, sequence, index, description, 0, 0, null);
    }

    /** Pseudo-instance that stands for the results released by the leader. */
    public static final int LEADER = -1;
}
