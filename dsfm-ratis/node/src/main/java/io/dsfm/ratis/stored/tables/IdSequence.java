package io.dsfm.ratis.stored.tables;

import io.dsfm.statemachine.internal.ShardHash;
import java.util.List;
import java.util.stream.LongStream;

/** The numbers that a counter gives out. In a shard, {@code nextId} skips those that belong to other shards. */
public record IdSequence(int shard, int shards) {
    public static final IdSequence ALL = new IdSequence(0, 1);

    /** For each counter, as in a list of {@link TakenIds}. */
    public static final List<IdSequence> UNSHARDED = List.of(ALL, ALL);

    /** A shard's next id is further away than this many numbers per other shard with a probability of e^-64. */
    private static final int SPACING_PER_SHARD = 64;

    /** Returns the first id above a number. */
    public long after(long number) {
        return ShardHash.nextInteger(number, shard, shards);
    }

    /** Returns an id above a number, and a higher one for each later position, in constant time. */
    public long above(long number, int position) {
        return after(number + position * (1 + SPACING_PER_SHARD * (shards - 1L)));
    }

    /** Returns the ids from {@code first} on, without end. */
    public LongStream from(long first) {
        return LongStream.iterate(first, this::after);
    }
}
