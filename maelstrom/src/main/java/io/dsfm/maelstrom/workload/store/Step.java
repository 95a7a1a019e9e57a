package io.dsfm.maelstrom.workload.store;

/**
 * One step of an input or query. The steps of an input execute atomically and in order, and each returns one
 * {@link Result}.
 */
public sealed interface Step {

    Key key();

    default boolean isReading() {
        return this instanceof Get || this instanceof Items || this instanceof Total || this instanceof Names;
    }
    /** Reads a register. */
    record Get(Key key) implements Step {}

    /** Sets a register. */
    record Put(Key key, byte[] value) implements Step {}

    /**
     * Sets a register if its value is {@code from}. Must be the only step of its input. The input fails with
     * {@link Status#MISMATCH} on a different value, and with {@link Status#MISSING} on an absent register unless
     * {@code createsMissing} is set.
     */
    record CompareAndSet(Key key, byte[] from, byte[] to, boolean createsMissing) implements Step {}

    /** Appends to a list, creating it if necessary, and returns the item's zero-based index. */
    record Append(Key key, byte[] item) implements Step {}

    /** Reads up to {@code most} list items, starting at index {@code from}. */
    record Items(Key key, long from, int most) implements Step {}

    /** Adds to a number, which defaults to 0, and returns the sum. Overflow wraps around. */
    record Add(Key key, long delta) implements Step {}

    /** Raises a number to at least {@code floor}, creating it if necessary, and returns the new value. */
    record RaiseTo(Key key, long floor) implements Step {}

    /** Reads a number. */
    record Total(Key key) implements Step {}
    /** Lists the names of all registers in the key's space, in order. Allowed only in queries. */
    record Names(Key key) implements Step {}
}
