package io.dsfm.ratis.core.base.outcome;

/** What happened to an input. */
public enum OutcomeKind {
    EXECUTED,
    /** A retry of an executed request, answered from the cache. */
    REPEATED,
    TIMER_FIRED,
    /** The client abandoned the request, or an operator skipped the request or timer. It is never executed. */
    SKIPPED,
    /** A retry of an executed request whose response is no longer cached. */
    ANSWER_FORGOTTEN,
    /** Rejected: an earlier request of the client is missing. */
    OUT_OF_ORDER,
    /** Rejected: the client has no session. */
    SESSION_EXPIRED,
    /** Rejected: another process has since opened a session with this client id. */
    SESSION_SUPERSEDED,
    /** Rejected: the request number was already used for a different input. */
    NUMBER_REUSED,
    SESSION_OPENED,
    /** No session was opened because the session limit is reached. */
    SESSIONS_FULL,
    /** Rejected: the client id belongs to another owner. */
    FOREIGN_CLIENT,
    /** A new request with the idempotency key and the input of an earlier one, answered with the earlier result. */
    KEY_REPEATED,
    /** Rejected: the idempotency key was already used for a different input. The request number is consumed. */
    KEY_REUSED,
    /** Rejected: there is no room for another idempotency key. The request number is consumed. */
    KEY_TABLE_FULL
}
