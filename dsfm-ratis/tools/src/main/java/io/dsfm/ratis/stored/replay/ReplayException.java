package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import org.jspecify.annotations.Nullable;

/** A replay cannot continue. The message gives the cause and, where possible, a remedy. */
public final class ReplayException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public enum Kind {
        /** The directory does not contain the requested data. */
        NOT_FOUND,
        /** A variant threw an exception or failed to restore a snapshot. */
        STATE_MACHINE,
        /** The build does not, or may not, reproduce the released results. */
        DIFFERENCE
    }

    private final Kind kind;

    ReplayException(Kind kind, String message) {
        this(kind, message, null);
    }

    public ReplayException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Rejects a replay that may have failed an acknowledged call. */
    public static void requireConfirmed(LimitFailures limits, String stopOption) {
        limits.refusal(stopOption).ifPresent(refusal -> {
            throw new ReplayException(Kind.DIFFERENCE, refusal);
        });
    }

    /** Reports that the state machine threw. */
    static ReplayException threw(String variant, ExecutionException thrown) {
        return new ReplayException(
                Kind.STATE_MACHINE,
                "variant " + variant + ": " + thrown.getMessage() + LimitFailures.advice(thrown),
                thrown);
    }

    public Kind kind() {
        return kind;
    }
}
