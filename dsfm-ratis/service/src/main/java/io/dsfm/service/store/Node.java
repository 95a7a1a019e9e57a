package io.dsfm.service.store;

import org.jspecify.annotations.Nullable;

/**
 * A node of a table's B+tree. A write may leave a node too large or too small; its parent then splits or merges it.
 *
 * <p>Threading: a node is modified only while no open view can reach it. See {@link Generations}.
 */
abstract sealed class Node permits Leaf, Branch {

    /** The right part of a node that was split, and the lower bound of its keys. */
    record Split(byte[] separator, Node right) {}

    final long generation;

    Node(long generation) {
        this.generation = generation;
    }

    /** Returns this node if no open view can reach it, and otherwise a copy. */
    final Node writable(Generations generations) {
        return generations.isFrozen(generation) ? copy(generations.current()) : this;
    }

    abstract Node copy(long newGeneration);

    abstract byte @Nullable [] get(byte[] key);

    /** Adds this subtree's rows in the range to the page, until the page is full. */
    abstract void scan(byte[] from, byte @Nullable [] end, boolean isDescending, Page page);

    /**
     * Sets or deletes a row, and returns the previous value.
     *
     * @param isRightmost whether no node of this depth has greater keys
     */
    abstract byte @Nullable [] put(byte[] key, byte @Nullable [] value, boolean isRightmost, Generations generations);

    /** How much the node holds, in a unit that depends on its kind. */
    abstract int weight();

    abstract boolean isOverfull();

    abstract boolean isUnderfull();

    /** Whether a key that was just written lies in the last row or child. */
    abstract boolean endsWith(byte[] key);

    /**
     * Moves the upper half into a new node.
     *
     * @param isAppend moves as little as possible instead, so that an ascending load leaves full nodes behind
     */
    abstract Split split(boolean isAppend, long newGeneration);

    /** Appends the content of the right sibling, which stays unchanged. */
    abstract void absorb(byte[] separator, Node right);
}
