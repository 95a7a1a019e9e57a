package io.dsfm.ratis.core;

import org.jspecify.annotations.Nullable;

/** What an {@link Input.Decision} decides. The codes are stored in the log. */
public enum DecisionKind {
    /** The released output at the sequence is outvoted or tied. Nothing more is released until an operator decides. */
    HALT(1),
    /** The released results through the sequence stand, and the instances that contradict them are rebuilt. */
    UPHOLD(2),
    /**
     * The outputs through the sequence are those with this chain digest. Earlier checkpoints at or above the sequence are
     * revoked.
     */
    CHOOSE(3);

    final byte code;

    DecisionKind(int code) {
        this.code = (byte) code;
    }

    static @Nullable DecisionKind of(byte code) {
        for (DecisionKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        return null;
    }
}
