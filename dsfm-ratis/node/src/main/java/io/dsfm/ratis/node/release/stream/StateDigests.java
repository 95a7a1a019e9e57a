package io.dsfm.ratis.node.release.stream;

import java.util.Map;
import java.util.TreeMap;

/**
 * The state digests that came with this node's latest committed results. They reveal a node whose state has diverged
 * although its outputs still agree.
 *
 * <p>Threading: any thread.
 */
public final class StateDigests {

    private static final int KEPT = 1_024;

    private final TreeMap<Long, Long> bySequence = new TreeMap<>();

    /** The digest of the replicated state after the input with this sequence. */
    public record Sample(long sequence, long digest) {

        public static final Sample NONE = new Sample(0, 0);
    }

    synchronized void add(long sequence, long digest) {
        bySequence.put(sequence, digest);
        if (bySequence.size() > KEPT) {
            bySequence.pollFirstEntry();
        }
    }

    public synchronized Sample newest() {
        Map.Entry<Long, Long> last = bySequence.lastEntry();
        return last == null ? Sample.NONE : new Sample(last.getKey(), last.getValue());
    }

    /** Whether this node has a different digest for the same sequence. */
    public synchronized boolean contradict(Sample other) {
        Long own = bySequence.get(other.sequence());
        return own != null && own != other.digest();
    }
}
