package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Side;
import java.util.Arrays;

/**
 * The price levels of one side of a book, sorted in a directory of {@linkplain Chunk chunks}. Prices are mapped to keys
 * so that the highest key is the best on both sides. The best level is therefore the last entry of the last chunk.
 *
 * <p>Invariants: keys ascend across the chunks, and no chunk is empty. Two adjacent chunks hold more than
 * {@value #MERGE_SIZE} levels together, so L levels never need more than L / 32 + 1 chunks.
 *
 * <p>Threading: one thread.
 */
final class PriceLadder {

    private static final int MERGE_SIZE = Chunk.CAPACITY / 2;

    private final int ordinal;
    private final int symbolId;
    private final Side side;
    private final boolean isWaiting;
    /** 1 if the highest price is best, otherwise -1. Multiplying avoids an unpredictable branch on the side. */
    private final long sign;

    private final Chunk.Pool pool;
    private Chunk[] chunks = new Chunk[4];
    private long[] firstKeys = new long[4];
    private int chunkCount;
    private int orderCount;
    private Feed feed = Feed.NONE;

    /** The best level and its key; {@link RecordPool#NONE} and {@link Long#MIN_VALUE} if the ladder is empty. */
    private int bestLevel = RecordPool.NONE;

    private long bestKey = Long.MIN_VALUE;

    PriceLadder(int ordinal, int symbolId, Side side, boolean isWaiting, Chunk.Pool pool) {
        this.ordinal = ordinal;
        this.symbolId = symbolId;
        this.side = side;
        this.isWaiting = isWaiting;
        // Buy stops sort the opposite way to bids, because the lowest stop price is reached first.
        this.sign = (side == Side.BUY) != isWaiting ? 1 : -1;
        this.pool = pool;
    }

    /** This ladder's index in {@link Levels}. */
    int ordinal() {
        return ordinal;
    }

    int symbolId() {
        return symbolId;
    }

    Side side() {
        return side;
    }

    /** Whether this ladder holds stop orders, keyed by stop price. */
    boolean isWaiting() {
        return isWaiting;
    }

    int orderCount() {
        return orderCount;
    }

    void countOrders(int more) {
        orderCount += more;
    }

    /** The market data published for this ladder; always none for stop orders. */
    Feed feed() {
        return feed;
    }

    void feed(Feed newFeed) {
        feed = newFeed;
    }

    long priceTicks(long key) {
        return sign * key;
    }

    /** The key of a price: higher is better. */
    long key(long priceTicks) {
        return sign * priceTicks;
    }

    int bestLevel() {
        return bestLevel;
    }

    long bestKey() {
        return bestKey;
    }

    /** The level with the given key, or {@link RecordPool#NONE}. */
    int find(long key) {
        if (key >= bestKey) {
            return key == bestKey ? bestLevel : RecordPool.NONE;
        }
        Chunk chunk = chunks[chunkOf(key)];
        int position = chunk.lowerBound(key);
        return position < chunk.size && chunk.keys[position] == key ? chunk.levels[position] : RecordPool.NONE;
    }

    /** Adds a level whose key is not there yet. */
    void insert(long key, int level) {
        if (chunkCount == 0) {
            insertChunk(0, pool.take());
        }
        int index = chunkOf(key);
        if (chunks[index].size == Chunk.CAPACITY) {
            split(index);
            index = chunkOf(key);
        }
        Chunk chunk = chunks[index];
        chunk.insert(key, level);
        firstKeys[index] = chunk.keys[0];
        if (key > bestKey) {
            bestKey = key;
            bestLevel = level;
        }
    }

    /** Removes an existing level. To remove the best level, see also {@link Levels#removeBest}. */
    void remove(long key) {
        if (key == bestKey && chunkCount > 0) {
            removeBest();
            return;
        }
        int index = chunkOf(key);
        Chunk chunk = chunks[index];
        chunk.remove(key);
        firstKeys[index] = chunk.keys[0];
        mergeIfSmall(index);
    }

    /** Removes the best level without a search. */
    void removeBest() {
        chunks[chunkCount - 1].size--;
        mergeIfSmall(chunkCount - 1);
        findBest();
    }

    /** The highest key below the given key, or {@link Long#MIN_VALUE} if there is none. */
    long keyBelow(long key) {
        if (chunkCount == 0) {
            return Long.MIN_VALUE;
        }
        int index = chunkOf(key);
        int position = chunks[index].lowerBound(key) - 1;
        if (position >= 0) {
            return chunks[index].keys[position];
        }
        return index == 0 ? Long.MIN_VALUE : chunks[index - 1].keys[chunks[index - 1].size - 1];
    }

    /** Returns the chunks to the pool. The ladder must not be used afterwards. */
    void clear() {
        while (chunkCount > 0) {
            removeChunk(chunkCount - 1);
        }
    }

    /** The number of chunks. Use it with {@link #chunk} to iterate over all levels. */
    int chunkCount() {
        return chunkCount;
    }

    Chunk chunk(int index) {
        return chunks[index];
    }

    private int chunkOf(long key) {
        int last = chunkCount - 1;
        if (last <= 0 || key >= firstKeys[last]) {
            return last;
        }
        int low = 0;
        int high = last - 1;
        while (low < high) {
            int middle = low + high + 1 >>> 1;
            if (firstKeys[middle] <= key) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void split(int index) {
        Chunk upper = pool.take();
        chunks[index].moveTo(upper, Chunk.CAPACITY / 2);
        insertChunk(index + 1, upper);
    }

    private void mergeIfSmall(int index) {
        if (index > 0 && chunks[index - 1].size + chunks[index].size <= MERGE_SIZE) {
            merge(index - 1);
        } else if (index + 1 < chunkCount && chunks[index].size + chunks[index + 1].size <= MERGE_SIZE) {
            merge(index);
        } else if (chunks[index].size == 0) {
            removeChunk(index);
        }
    }

    private void merge(int index) {
        chunks[index + 1].moveTo(chunks[index], 0);
        firstKeys[index] = chunks[index].keys[0];
        removeChunk(index + 1);
    }

    private void insertChunk(int index, Chunk chunk) {
        if (chunkCount == chunks.length) {
            chunks = Arrays.copyOf(chunks, chunkCount * 2);
            firstKeys = Arrays.copyOf(firstKeys, chunkCount * 2);
        }
        System.arraycopy(chunks, index, chunks, index + 1, chunkCount - index);
        System.arraycopy(firstKeys, index, firstKeys, index + 1, chunkCount - index);
        chunks[index] = chunk;
        firstKeys[index] = chunk.keys[0];
        chunkCount++;
    }

    private void removeChunk(int index) {
        pool.free(chunks[index]);
        chunkCount--;
        System.arraycopy(chunks, index + 1, chunks, index, chunkCount - index);
        System.arraycopy(firstKeys, index + 1, firstKeys, index, chunkCount - index);
    }

    private void findBest() {
        if (chunkCount == 0) {
            bestLevel = RecordPool.NONE;
            bestKey = Long.MIN_VALUE;
        } else {
            Chunk last = chunks[chunkCount - 1];
            bestLevel = last.levels[last.size - 1];
            bestKey = last.keys[last.size - 1];
        }
    }
}
