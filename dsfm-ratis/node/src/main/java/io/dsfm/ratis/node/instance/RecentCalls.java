package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * The descriptions of the calls that an instance's latest inputs have sent, for the report of a divergence or a dispute.
 *
 * <p>Threading: thread-safe.
 */
public final class RecentCalls {

    private record Sent(long outputDigest, byte[] description) {}

    private static final int BYTES_MAX = 1 << 20;

    private final ArrayDeque<Sent> recent = new ArrayDeque<>();
    private long sizeBytes;

    synchronized void add(long outputDigest, byte[] description) {
        recent.add(new Sent(outputDigest, description));
        sizeBytes += description.length;
        while (sizeBytes > BYTES_MAX) {
            sizeBytes -= recent.remove().description().length;
        }
    }

    /** Returns the description that accompanied an output, which is empty if none of the instances still has it. */
    public static byte[] find(List<Instance> instances, byte[] output) {
        long digest = Digest64.of(output);
        return instances.stream()
                .flatMap(instance -> instance.sentCalls.find(digest).stream())
                .findFirst()
                .orElse(Output.NO_CALLS);
    }

    private synchronized Optional<byte[]> find(long outputDigest) {
        return recent.stream()
                .filter(sent -> sent.outputDigest() == outputDigest)
                .map(Sent::description)
                .findFirst();
    }
}
