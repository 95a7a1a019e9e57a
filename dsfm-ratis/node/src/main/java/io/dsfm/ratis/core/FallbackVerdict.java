package io.dsfm.ratis.core;

/** What a node reports about an input for which another node has only {@linkplain Outcome#isFallback fallbacks}. */
public enum FallbackVerdict {
    /** The node cannot tell: it has no trusted instance, no record of the input, or no support for fallbacks. */
    UNKNOWN(0),
    /** The node has yet to execute the input, or to decide an earlier one. */
    NOT_YET(1),
    /** All of the node's trusted instances failed too, and it has yet to decide. */
    FAILED(2),
    /** The node has made the fallback its result. */
    ACCEPTED(3),
    /** The input has an ordinary result. */
    SUCCEEDED(4);

    /** Version 1.0 has this second code for {@link #NOT_YET}. */
    private static final byte CATCHING_UP = 5;

    private final byte code;

    FallbackVerdict(int code) {
        this.code = (byte) code;
    }

    /** Returns the code in peer messages. */
    public byte code() {
        return code;
    }

    /** Returns the verdict with this code, or {@link #UNKNOWN} for a code of a later version. */
    public static FallbackVerdict of(byte code) {
        for (FallbackVerdict verdict : values()) {
            if (verdict.code == code) {
                return verdict;
            }
        }
        return code == CATCHING_UP ? NOT_YET : UNKNOWN;
    }

    /** Whether an asker needs no further answer. One that follows this node as its leader needs the decision. */
    public boolean isFinal(boolean isDecisionNeeded) {
        return this != NOT_YET && !(this == FAILED && isDecisionNeeded);
    }
}
