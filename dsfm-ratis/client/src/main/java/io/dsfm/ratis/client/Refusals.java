package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNullElse;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.wire.Delegation;
import org.jspecify.annotations.Nullable;

/** Maps a node's refusals to client exceptions. */
final class Refusals {

    private Refusals() {}

    /** Returns a {@link NotPermittedException} if a right is missing, otherwise a plain {@link RefusedException}. */
    static RefusedException exception(Refusal refusal, String message) {
        Right right = refusal.getMethodDenied() ? deniedRight(refusal, Right.QUERY) : right(refusal.getMissingRight());
        RefusedException refused = right == null
                ? new RefusedException(reason(refusal), message)
                : new NotPermittedException(message, right);
        refused.refusal = refusal;
        return refused;
    }

    /** Returns the right for which a single call is denied: the one in the refusal, or else the call's own. */
    static Right deniedRight(Refusal refusal, Right ofCall) {
        return requireNonNullElse(right(refusal.getMissingRight()), ofCall);
    }

    /** Whether a call with this voucher, which may be empty, can be sent to a leader. */
    static boolean understands(Welcome leader, String voucher) {
        return voucher.isEmpty()
                || (Delegation.isVoucher(voucher) ? leader.getSupportsDelegation() : leader.getSupportsVouchers());
    }

    /** Returns the message for a voucher that the leader does not understand. */
    static String tooOldFor(String voucher) {
        return "the leader runs an earlier version of dsfm that does not support "
                + (Delegation.isVoucher(voucher) ? "the right 'delegate'" : "callers") + ": upgrade it first";
    }

    static RefusedException.Reason reason(Refusal refusal) {
        if (refusal.getMissingRight() != MissingRight.MISSING_RIGHT_UNSPECIFIED) {
            return RefusedException.Reason.NOT_PERMITTED;
        }
        return switch (refusal.getReason()) {
            case TOO_LARGE -> RefusedException.Reason.TOO_LARGE;
            case INVALID -> RefusedException.Reason.INVALID;
            case KEYS_UNSUPPORTED -> RefusedException.Reason.KEYS_UNSUPPORTED;
            case BUSY, TOO_MANY_SESSIONS -> RefusedException.Reason.OVERLOADED;
            default -> RefusedException.Reason.OTHER;
        };
    }

    /** Returns the exception for a final outcome that says that the request was not executed. */
    static RefusedException exception(OutcomeKind kind, long requestNumber) {
        String request = ": requestNumber=" + requestNumber + ", executed=no";
        return switch (kind) {
            case KEY_REUSED ->
                new RefusedException(
                        RefusedException.Reason.KEY_REUSED,
                        "the idempotency key was already used for a different request; use a new key" + request);
            case KEY_TABLE_FULL ->
                new RefusedException(
                        RefusedException.Reason.KEY_TABLE_FULL,
                        "no room for another idempotency key; retry later, or raise idempotency.max-bytes or lower"
                                + " idempotency.min-retention in the nodes' configuration" + request);
            // A request that this client has abandoned has failed already.
            case SKIPPED ->
                new RefusedException(
                        RefusedException.Reason.INVALID,
                        "an operator skipped the request, because the state machine cannot execute it; do not send it"
                                + " again" + request);
            default -> new RefusedException("not executed: requestNumber=" + requestNumber + ", outcome=" + kind);
        };
    }

    /** Returns the missing right, or null if the refusal has another cause. */
    static @Nullable Right right(MissingRight missing) {
        return switch (missing) {
            case MISSING_SUBMIT -> Right.SUBMIT;
            case MISSING_QUERY -> Right.QUERY;
            case MISSING_FOLLOW -> Right.FOLLOW;
            case MISSING_ADMINISTER -> Right.ADMINISTER;
            case MISSING_INSPECT -> Right.INSPECT;
            case MISSING_DEPLOY -> Right.DEPLOY;
            case MISSING_DELEGATE -> Right.DELEGATE;
            // no grantable right allows using another name's client id
            case MISSING_CLIENT_ID, MISSING_RIGHT_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }
}
