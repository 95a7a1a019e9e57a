package io.dsfm.ratis.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Describes how two outcomes differ. */
final class DivergenceReport {

    private DivergenceReport() {}

    static Divergence of(int firstInstance, Outcome first, int otherInstance, Outcome other) {
        long sequence = Math.max(sequence(first.response()), sequence(other.response()));
        return new Divergence(
                firstInstance,
                otherInstance,
                sequence,
                first.logIndex(),
                describe(first, other),
                first.clientId(),
                first.number(),
                outputs(first.response(), other.response()));
    }

    private static Divergence.@Nullable Outputs outputs(@Nullable Response first, @Nullable Response other) {
        return first == null || other == null || Arrays.equals(first.output(), other.output())
                ? null
                : new Divergence.Outputs(first.output(), other.output());
    }

    private static long sequence(@Nullable Response response) {
        return response == null ? 0 : response.sequence();
    }

    private static String describe(Outcome first, Outcome other) {
        if (first.kind() != other.kind() || first.number() != other.number() || first.detail() != other.detail()) {
            return "outcomes differ: first=" + first + ", other=" + other;
        }
        String outputs = "first=" + output(first.response()) + ", other=" + output(other.response());
        if (!Outcome.responsesAgree(first.response(), other.response())) {
            return "outputs differ: " + outputs;
        }
        return "states differ after equal outputs: first=" + Long.toHexString(first.stateDigest()) + ", other="
                + Long.toHexString(other.stateDigest());
    }

    private static String output(@Nullable Response response) {
        return response == null
                ? "none"
                : Hex.of(response.output()) + " at index=" + response.index() + ", sequence=" + response.sequence()
                        + ", timestampNanos=" + response.timestampNanos();
    }
}
