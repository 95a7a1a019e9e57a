package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Hex;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Response;
import java.util.Arrays;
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

    public record Outputs(byte[] first, byte[] other) {}

    public Divergence(int firstInstance, int otherInstance, long sequence, long index, String description) {
        this(firstInstance, otherInstance, sequence, index, description, 0, 0, null);
    }

    /** Pseudo-instance that stands for the results released by the leader. */
    public static final int LEADER = -1;

    /** Pseudo-instance that stands for the state of instances on other nodes. */
    public static final int GROUP = -2;

    static Divergence of(int firstInstance, Outcome first, int otherInstance, Outcome other) {
        long sequence = Math.max(first.sequenceAt(first.position()), other.sequenceAt(other.position()));
        return new Divergence(
                firstInstance,
                otherInstance,
                sequence,
                first.logIndex(),
                describe(first, other),
                first.clientId(),
                first.number(),
                outputsOf(first.response(), other.response()));
    }

    private static @Nullable Outputs outputsOf(@Nullable Response first, @Nullable Response other) {
        return first == null || other == null || Arrays.equals(first.output(), other.output())
                ? null
                : new Outputs(first.output(), other.output());
    }

    private static String describe(Outcome first, Outcome other) {
        if (first.kind() != other.kind() || first.number() != other.number() || first.detail() != other.detail()) {
            return "outcomes differ: first=" + first + ", other=" + other;
        }
        return "outputs differ: first=" + output(first.response()) + ", other=" + output(other.response());
    }

    private static String output(@Nullable Response response) {
        return response == null
                ? "none"
                : Hex.of(response.output()) + " at index=" + response.index() + ", sequence=" + response.sequence()
                        + ", timestampNanos=" + response.timestampNanos();
    }
}
