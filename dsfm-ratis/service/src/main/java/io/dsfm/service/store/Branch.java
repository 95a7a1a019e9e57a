package io.dsfm.service.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An inner node, with at least two children. Child {@code i} holds the keys from separator {@code i} to the next. */
final class Branch extends Node {

    private static final int CHILDREN_MAX = 64;
    private static final int CHILDREN_MIN = CHILDREN_MAX / 4;

    /** Room for the moment between a merge with a full sibling and the split that follows it. */
    private static final int CAPACITY = CHILDREN_MAX + CHILDREN_MIN;

    private static final byte[] LOWEST = {};

    private int count;

    /** The prefix of each separator. They decide most comparisons without a further cache miss. */
    private final long[] prefixes = new long[CAPACITY];

    /** The first one is never compared: the parent has checked that bound. */
    private final byte[][] separators = new byte[CAPACITY][];

    private final Node[] children = new Node[CAPACITY];

    private Branch(long generation) {
        super(generation);
    }

    /** Creates a new root above one that was split. */
    Branch(Node left, Split split, long generation) {
        super(generation);
        insert(0, LOWEST, left);
        insert(1, split.separator(), split.right());
    }

    /** The child that replaces a root with no other child, and otherwise this node. */
    Node collapsed() {
        return count == 1 ? children[0] : this;
    }

    @Override
    Branch copy(long newGeneration) {
        Branch copy = new Branch(newGeneration);
        copy.append(this, 0);
        return copy;
    }

    @Override
    byte @Nullable [] get(byte[] key) {
        return children[search(key)].get(key);
    }

    @Override
    void scan(byte[] from, byte @Nullable [] end, boolean isDescending, Page page) {
        int first = search(from);
        int last = end == null ? count - 1 : search(end);
        for (int i = 0; i <= last - first && !page.isFull(); i++) {
            children[isDescending ? last - i : first + i].scan(from, end, isDescending, page);
        }
    }

    @Override
    byte @Nullable [] put(byte[] key, byte @Nullable [] value, boolean isRightmost, Generations generations) {
        int slot = search(key);
        boolean isChildRightmost = isRightmost && slot == count - 1;
        Node child = writableChild(slot, generations);
        int weightBefore = child.weight();
        byte[] previous = child.put(key, value, isChildRightmost, generations);
        if (child.isOverfull()) {
            splitChild(slot, isChildRightmost && child.endsWith(key), generations);
        } else if (child.weight() < weightBefore && child.isUnderfull()) {
            mergeWithNext(Math.min(slot, count - 2), generations);
        }
        return previous;
    }

    @Override
    int weight() {
        return count;
    }

    @Override
    boolean isOverfull() {
        return count > CHILDREN_MAX;
    }

    @Override
    boolean isUnderfull() {
        return count < CHILDREN_MIN;
    }

    @Override
    boolean endsWith(byte[] key) {
        return search(key) == count - 1;
    }

    @Override
    Split split(boolean isAppend, long newGeneration) {
        int kept = isAppend ? count - 2 : count / 2;
        Branch right = new Branch(newGeneration);
        right.append(this, kept);
        truncate(kept);
        return new Split(right.separators[0], right);
    }

    @Override
    void absorb(byte[] separator, Node right) {
        Branch sibling = (Branch) right;
        insert(count, separator, sibling.children[0]);
        append(sibling, 1);
    }

    /** Returns the slot of the child whose range holds the key. */
    private int search(byte[] key) {
        long prefix = KeyPrefix.of(key);
        // Compiles to conditional moves. A jump would be mispredicted at every other step.
        int below = 0;
        for (int left = count; left > 1; left -= left / 2) {
            int slot = below + left / 2;
            below = prefixes[slot] < prefix ? slot : below;
        }
        return below + 1 < count && prefixes[below + 1] == prefix
                ? searchAmongEqualPrefixes(key, prefix, below)
                : below;
    }

    private int searchAmongEqualPrefixes(byte[] key, long prefix, int below) {
        int low = below + 1;
        int high = count - 1;
        while (low <= high) {
            int slot = (low + high) >>> 1;
            if (prefixes[slot] == prefix && Arrays.compareUnsigned(separators[slot], key) <= 0) {
                low = slot + 1;
            } else {
                high = slot - 1;
            }
        }
        return low - 1;
    }

    private Node writableChild(int slot, Generations generations) {
        if (generations.isFrozen(children[slot].generation)) {
            children[slot] = children[slot].copy(generations.current());
        }
        return children[slot];
    }

    private void splitChild(int slot, boolean isAppend, Generations generations) {
        Split split = children[slot].split(isAppend, generations.current());
        insert(slot + 1, split.separator(), split.right());
    }

    private void mergeWithNext(int slot, Generations generations) {
        Node merged = writableChild(slot, generations);
        merged.absorb(separators[slot + 1], children[slot + 1]);
        move(this, slot + 2, slot + 1, count - slot - 2);
        truncate(count - 1);
        if (merged.isOverfull()) {
            splitChild(slot, false, generations);
        }
    }

    private void insert(int slot, byte[] separator, Node child) {
        move(this, slot, slot + 1, count - slot);
        prefixes[slot] = KeyPrefix.of(separator);
        separators[slot] = separator;
        children[slot] = child;
        count++;
    }

    private void append(Branch source, int firstSlot) {
        move(source, firstSlot, count, source.count - firstSlot);
        count += source.count - firstSlot;
    }

    private void move(Branch source, int from, int to, int slots) {
        System.arraycopy(source.prefixes, from, prefixes, to, slots);
        System.arraycopy(source.separators, from, separators, to, slots);
        System.arraycopy(source.children, from, children, to, slots);
    }

    private void truncate(int newCount) {
        Arrays.fill(separators, newCount, count, null);
        Arrays.fill(children, newCount, count, null);
        count = newCount;
    }
}
