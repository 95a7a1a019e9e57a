package io.dsfm.ratis.core.base.log;

/**
 * The principal that owns a client id or sent an input: the first 16 bytes of the SHA-256 of its name. The hash has a
 * fixed size in the log and resists collisions.
 */
public record Owner(long high, long low) {

    /** No owner: the node that appended the input does not authenticate clients. */
    public static final Owner NONE = new Owner(0, 0);

    /** Encoded size in the log and in snapshots. */
    public static final int BYTES = 16;

    public boolean isNone() {
        return (high | low) == 0;
    }

    /** Whether both may use the same client id: they are equal, or either is {@link #NONE}. */
    public boolean agreesWith(Owner other) {
        return high == other.high && low == other.low || isNone() || other.isNone();
    }
}
