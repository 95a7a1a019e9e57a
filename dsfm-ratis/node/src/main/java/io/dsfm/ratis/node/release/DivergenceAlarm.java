package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports divergences: logs and counts them, and keeps the newest for the node's status.
 *
 * <p>Threading: any thread.
 */
public final class DivergenceAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(DivergenceAlarm.class);
    /** The first this many divergences are all logged. After that, one is logged each time the count doubles. */
    private static final long LOGGED_EACH = 16;

    private final String node;
    private final IntFunction<String> names;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLongArray quarantines;
    private volatile @Nullable Divergence last;
    private volatile Supplier<String> suspect = () -> "";

    /** {@code names} maps an instance's ordinal to its current label. */
    public DivergenceAlarm(String node, int instances, IntFunction<String> names) {
        this.node = node;
        this.names = names;
        this.quarantines = new AtomicLongArray(instances);
    }

    /** Sets the source of a likely cause, which is added to each description unless it is empty. */
    public void suspect(Supplier<String> cause) {
        suspect = cause;
    }

    void raise(Divergence divergence) {
        last = divergence;
        long number = count.incrementAndGet();
        if (number <= LOGGED_EACH || Long.bitCount(number) == 1) {
            LOG.error("DIVERGENCE: node={}, number={}, {}", node, number, describe(divergence));
        }
    }

    void onContradicted(int instance, CheckpointAt checkpoint, long ownChainDigest) {
        raise(new Divergence(
                Divergence.LEADER,
                instance,
                checkpoint.sequence(),
                checkpoint.entry().index(),
                "outputs up to this sequence differ from the leader's results: leader="
                        + Long.toHexString(checkpoint.chainDigest()) + ", here=" + Long.toHexString(ownChainDigest)));
    }

    void onStateContradicted(int instance, CheckpointAt recorded) {
        raise(new Divergence(
                Divergence.GROUP,
                instance,
                recorded.sequence(),
                recorded.entry().index(),
                "the state differs from the digest in the log: recorded=" + Long.toHexString(recorded.chainDigest())));
    }

    /** Two instances have replayed the same results to different states. */
    public void onStatesDiffer(int first, int other, long sequence, long index) {
        raise(new Divergence(first, other, sequence, index, "the states differ after a replay to this sequence"));
    }

    void onQuarantine(int instance, QuarantineReason reason) {
        quarantines.incrementAndGet(instance);
        LOG.error("QUARANTINED: node={}, instance={}, reason={}", node, name(instance), reason);
    }

    void onReadmitted(int instance) {
        LOG.warn("REBUILT: node={}, instance={}", node, name(instance));
    }

    void onHalted(long position) {
        LOG.error(
                "HALTED: node={}, instances disagree and none has a majority: position={}; see 'dsfm dispute'",
                node,
                position);
    }

    public long count() {
        return count.get();
    }

    public long quarantines() {
        return IntStream.range(0, quarantines.length())
                .mapToLong(quarantines::get)
                .sum();
    }

    public long quarantines(int instance) {
        return quarantines.get(instance);
    }

    /** The newest divergence; null for none. */
    public @Nullable Divergence last() {
        return last;
    }

    /** The newest divergence as text; empty for none. */
    public String lastDescription() {
        Divergence divergence = last;
        return divergence == null ? "" : describe(divergence);
    }

    private String describe(Divergence divergence) {
        String cause = suspect.get();
        return "sequence=" + divergence.sequence() + ", index=" + divergence.index() + ", first="
                + name(divergence.firstInstance()) + ", other=" + name(divergence.otherInstance()) + ": "
                + divergence.description() + (cause.isEmpty() ? "" : "; " + cause);
    }

    private String name(int instance) {
        return switch (instance) {
            case Divergence.LEADER -> "leader";
            case Divergence.GROUP -> "group";
            default -> instance + ":" + names.apply(instance);
        };
    }
}
