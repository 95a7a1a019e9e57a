package io.dsfm.ratis.core.base.log;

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
    CHOOSE(3),
    /** States differ behind equal outputs, and none has a majority. Like {@link #HALT}; each instance takes a digest here. */
    HALT_STATE(4),
    /** The results stand. An instance that had another digest at the {@link #HALT_STATE} dissents, and is rebuilt. */
    CHOOSE_STATE(5),
    /** The call has exceeded a limit, and gets a {@link SkipKind#FAIL}. */
    FAIL_CALL(6),
    /** An operator has skipped the call, with a {@link SkipKind#SKIP_WITH_KEY}. */
    SKIP_CALL(7),
    /** Has no effect. It replaces a decision whose leader has lost its term while it was appending it. */
    VOID(8),
    /** The call has stopped the group, and an operator has raised the limit. It gets a {@link SkipKind#LIFT_OUTPUT_LIMIT}. */
    LIFT_OUTPUT_LIMIT(9);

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

    public boolean isAboutCall() {
        return this == FAIL_CALL || this == SKIP_CALL || this == LIFT_OUTPUT_LIMIT;
    }

    /** Returns what a decision {@linkplain #isAboutCall about a call} does to it. */
    public SkipKind effect() {
        return switch (this) {
            case FAIL_CALL -> SkipKind.FAIL;
            case LIFT_OUTPUT_LIMIT -> SkipKind.LIFT_OUTPUT_LIMIT;
            default -> SkipKind.SKIP_WITH_KEY;
        };
    }

    public boolean isHalt() {
        return this == HALT || this == HALT_STATE;
    }
}
