package io.dsfm.ratis.peers;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A large state: numbers in pages on the heap, which are copied on write while a frozen view is open. It starts empty,
 * like an application's state, and grows with the first requests.
 *
 * <p>Threading: one thread at a time. Any thread may read a frozen view.
 */
final class PagedTable {

    private static final int PAGE_BYTES = 4 << 10;
    private static final int PAGES_PER_MEBIBYTE = (1 << 20) / PAGE_BYTES;
    private static final int NUMBERS_PER_PAGE = PAGE_BYTES / Long.BYTES;
    private static final int PAGES_PER_STEP = 64;
    private static final VarHandle NUMBER = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final int fullPages;
    private final List<byte[]> pages = new ArrayList<>();
    /** The pages that were copied since the latest freeze, and so belong to no view. */
    private final BitSet copied = new BitSet();

    private int openViews;

    PagedTable(int mebibytes) {
        fullPages = mebibytes * PAGES_PER_MEBIBYTE;
    }

    /** How often {@link #grow} must be called to fill a table of this size. */
    static int stepsToFill(int mebibytes) {
        return mebibytes * PAGES_PER_MEBIBYTE / PAGES_PER_STEP;
    }

    /** Adds some pages of incompressible content, unless the table is full. */
    void grow() {
        for (int i = 0; i < PAGES_PER_STEP && pages.size() < fullPages; i++) {
            byte[] page = new byte[PAGE_BYTES];
            SplittableRandom random = new SplittableRandom(pages.size());
            for (int offset = 0; offset < PAGE_BYTES; offset += Long.BYTES) {
                NUMBER.set(page, offset, random.nextLong());
            }
            pages.add(page);
        }
    }

    /** Adds the key to the number that it selects, and returns the previous number, or 0 if the table is empty. */
    long update(long key) {
        if (pages.isEmpty()) {
            return 0;
        }
        long slot = Long.remainderUnsigned(key >>> Byte.SIZE, (long) pages.size() * NUMBERS_PER_PAGE);
        int index = (int) (slot / NUMBERS_PER_PAGE);
        if (openViews > 0 && !copied.get(index)) {
            pages.set(index, pages.get(index).clone());
            copied.set(index);
        }
        byte[] page = pages.get(index);
        int offset = (int) (slot % NUMBERS_PER_PAGE) * Long.BYTES;
        long number = (long) NUMBER.get(page, offset);
        NUMBER.set(page, offset, number + key);
        return number;
    }

    /** Returns the current pages, which do not change until {@link #release}. */
    List<byte[]> freeze() {
        openViews++;
        copied.clear();
        return new ArrayList<>(pages);
    }

    /** Ends one frozen view. */
    void release() {
        openViews--;
    }

    static void write(List<byte[]> view, DataOutput out) throws IOException {
        out.writeInt(view.size());
        for (byte[] page : view) {
            out.write(page);
        }
    }

    void read(DataInput in) throws IOException {
        pages.clear();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] page = new byte[PAGE_BYTES];
            in.readFully(page);
            pages.add(page);
        }
    }
}
