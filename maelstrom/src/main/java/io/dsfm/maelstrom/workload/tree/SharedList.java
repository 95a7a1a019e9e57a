package io.dsfm.maelstrom.workload.tree;

import io.dsfm.maelstrom.workload.store.StateDigest;
import io.dsfm.maelstrom.workload.store.StoreApplication;
import java.util.Arrays;
import java.util.List;

/**
 * A persistent append-only list. {@link #append} returns a longer list that shares the backing array while it has room.
 * A slot is written only once: after a rollback, an append copies the array, because a frozen view may still use it.
 *
 * <p>Threading: the instance's thread appends. Any thread may read a version that was handed to it.
 */
final class SharedList {

    private static final int INITIAL_CAPACITY = 4;

    private final byte[][] items;
    private final int length;
    private final long bytes;
    private final long chain;

    SharedList() {
        this(new byte[INITIAL_CAPACITY][], 0, 0, StateDigest.EMPTY_CHAIN);
    }

    private SharedList(byte[][] items, int length, long bytes, long chain) {
        this.items = items;
        this.length = length;
        this.bytes = bytes;
        this.chain = chain;
    }

    int length() {
        return length;
    }

    /** The size of the items, counting 4 extra bytes per item. */
    long bytes() {
        return bytes;
    }

    long chain() {
        return chain;
    }

    SharedList append(byte[] item) {
        byte[][] room = items;
        if (length == items.length || items[length] != null) {
            room = new byte[Math.max(INITIAL_CAPACITY, 2 * length)][];
            System.arraycopy(items, 0, room, 0, length);
        }
        room[length] = item;
        return new SharedList(
                room, length + 1, bytes + StoreApplication.itemBytes(item), StateDigest.chain(chain, item));
    }

    /** Returns up to {@code most} items, starting at {@code index}. */
    List<byte[]> from(long index, int most) {
        if (index >= length) {
            return List.of();
        }
        int start = (int) index;
        int end = (int) Math.min(length, index + most);
        return List.of(Arrays.copyOfRange(items, start, end));
    }
}
