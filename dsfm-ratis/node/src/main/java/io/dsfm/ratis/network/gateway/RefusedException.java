package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.RefusalReason;

/** A request was refused and had no effect. The refusal says whether it can be retried. */
public final class RefusedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Refusal refusal;

    /** Creates the exception, without a stack trace. */
    public RefusedException(Refusal refusal) {
        super(refusal.getReason() + ": " + refusal.getDetail(), null, false, false);
        this.refusal = refusal;
    }

    public RefusedException(RefusalReason reason, String detail) {
        this(Refusal.newBuilder().setReason(reason).setDetail(detail).build());
    }

    /** Creates a {@code FAILED} refusal with a cause that commands act on. */
    public RefusedException(RefusalCause cause, String detail) {
        this(Refusal.newBuilder()
                .setReason(RefusalReason.FAILED)
                .setCause(cause)
                .setDetail(detail)
                .build());
    }

    /** Returns the message for the client, without a correlation id. */
    public Refusal refusal() {
        return refusal;
    }
}
