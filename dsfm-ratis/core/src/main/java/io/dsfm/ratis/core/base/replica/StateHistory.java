package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica's recent state digests, for comparison with those that the log records later. It is not replicated state: a
 * digest that this replica has skipped is not compared.
 *
 * <p>Threading: the replica's thread. Any thread may call {@link #atHalt}.
 */
public final class StateHistory {
    private static final int KEPT = 4_096;

    private final Replica replica;
    private final ChainHistory chain;
    private final TreeMap<Long, Sample> periodic = new TreeMap<>();
    private volatile @Nullable Sample atHalt;
    private long matchedSequence;
    private ObjLongConsumer<StatePoint> listener = (point, digest) -> {};

    private record Sample(StatePoint point, long digest) {}

    StateHistory(Replica replica, ChainHistory chain) {
        this.replica = replica;
        this.chain = chain;
    }

    /** Sets the receiver of each digest that is taken. */
    public void listen(ObjLongConsumer<StatePoint> receiver) {
        listener = receiver;
    }

    /** Takes the {@link Replica#resultDigest} of the current state. */
    public long take(boolean isPeriodic) {
        Sample sample = new Sample(StatePoint.of(replica, isPeriodic), replica.resultDigest());
        if (isPeriodic) {
            periodic.put(replica.sequence(), sample);
        }
        if (periodic.size() > KEPT) {
            periodic.pollFirstEntry();
        }
        listener.accept(sample.point, sample.digest);
        return sample.digest;
    }

    /** Returns the digest at the {@link DecisionKind#HALT_STATE} with this index, or 0 if this replica has executed none there. */
    public long atHalt(long index) {
        Sample last = atHalt;
        return last != null && last.point.index() == index ? last.digest : 0;
    }

    /** Returns the last sequence at which the state has matched a digest in the log, or 0. */
    public long matchedSequence() {
        return matchedSequence;
    }

    /** Compares a recent state with a digest from an entry that is not executed. */
    public @Nullable CheckpointMismatch compare(Input.StateCheckpoint agreed) {
        return compare(agreed, null);
    }

    void forgetAfter(long sequence) {
        periodic.tailMap(sequence, false).clear();
    }

    /** Returns {@code found} if not null; otherwise a mismatch if the input records another state than this replica had. */
    @Nullable
    CheckpointMismatch compare(Input input, @Nullable CheckpointMismatch found) {
        if (found != null) {
            return found;
        }
        if (input instanceof Input.StateCheckpoint agreed) {
            return compare(periodic.get(agreed.sequence()), agreed.sequence(), agreed.digest());
        }
        if (input instanceof Input.Decision choice && choice.kind() == DecisionKind.CHOOSE_STATE) {
            return compare(atHalt, choice.sequence(), choice.digest());
        }
        if (input instanceof Input.Decision halt && halt.kind() == DecisionKind.HALT_STATE) {
            atHalt = new Sample(StatePoint.of(replica, false), take(false));
        }
        return null;
    }

    private @Nullable CheckpointMismatch compare(@Nullable Sample own, long sequence, long recorded) {
        if (own == null) {
            return null;
        }
        if (own.digest == recorded) {
            matchedSequence = Math.max(matchedSequence, sequence);
            return null;
        }
        chain.unmatch(sequence);
        return new CheckpointMismatch(sequence, own.point.chainDigest(), recorded, true);
    }
}
