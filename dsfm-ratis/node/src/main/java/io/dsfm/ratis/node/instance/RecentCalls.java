package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The descriptions of the calls that an instance's latest inputs have sent, for the report of a divergence or a dispute.
 *
 * <p>Threading: thread-safe.
 */
public final class RecentCalls {

    private record Sent(long outputDigest, long chainDigest, byte[] description) {}

    private static final int BYTES_MAX = 1 << 20;

    private final ArrayDeque<Sent> recent = new ArrayDeque<>();
    private long sizeBytes;

    synchronized void add(long outputDigest, long chainDigest, byte[] description) {
        recent.add(new Sent(outputDigest, chainDigest, description));
        sizeBytes += description.length;
        while (sizeBytes > BYTES_MAX) {
            sizeBytes -= recent.remove().description().length;
        }
    }

    /** Returns the description that accompanied an output, which is empty if none of the instances still has it. */
    public static byte[] find(List<Instance> instances, byte[] output) {
        long digest = Digest64.of(output);
        return find(instances, sent -> sent.outputDigest() == digest);
    }

    /** Likewise for a result of the stream, which has only the reply and the events of its output. */
    public static byte[] findOfResult(List<Instance> instances, long chainDigest) {
        return find(instances, sent -> sent.chainDigest() == chainDigest);
    }

    private static byte[] find(List<Instance> instances, Predicate<Sent> isWanted) {
        return instances.stream()
                .flatMap(instance -> instance.sentCalls.find(isWanted).stream())
                .findFirst()
                .orElse(Output.NO_CALLS);
    }

    private synchronized Optional<byte[]> find(Predicate<Sent> isWanted) {
        return recent.stream().filter(isWanted).map(Sent::description).findFirst();
    }
}
