package io.dsfm.statemachine;

/**
 * Collects a state machine's output for one input: the reply, events and timer changes. DSFM compares the output
 * between instances, in order and byte for byte.
 *
 * <p>Threading: valid only during the call that receives it, and only on that thread.
 *
 * <p>Failure: a call that breaks a rule throws {@link IllegalStateException} or {@link IllegalArgumentException}. This
 * signals a bug in the state machine, so do not catch it.
 *
 * <p>The exception to this is a call that exceeds {@link #remainingBytes}. It discards the whole output so far, and throws
 * {@link IllegalStateException}. The state machine may catch that, undo the input, call {@link #markFailed} and reply.
 */
public interface Outputs {

    /**
     * Emits the reply to the client. Call it exactly once for each client input, and never for a timer. The bytes are
     * copied.
     *
     * @param bytes the array that holds the reply
     * @param offset the start of the reply
     * @param length the length of the reply, which may be 0
     */
    void reply(byte[] bytes, int offset, int length);

    /** Emits an entire array as the reply. */
    default void reply(byte[] bytes) {
        reply(bytes, 0, bytes.length);
    }

    /**
     * Emits an event without an audience. The sender of the input sees it, and so does every client that may follow the
     * result stream. The bytes are copied.
     *
     * @param type an application-defined event type from 0 to 65,535, by which subscribers can filter
     * @param bytes the array that holds the event
     * @param offset the start of the event
     * @param length the length of the event, which may be 0
     */
    void event(int type, byte[] bytes, int offset, int length);

    /** Emits an entire array as an event. */
    default void event(int type, byte[] bytes) {
        event(type, bytes, 0, bytes.length);
    }

    /**
     * Emits an event for an audience. The sender of the input sees it only if the audience includes the sender.
     *
     * <p>DSFM and the test kit implement this method. The default throws {@link UnsupportedOperationException}, so an
     * implementation that wraps another must forward it.
     */
    default void event(Audience audience, int type, byte[] bytes, int offset, int length) {
        throw new UnsupportedOperationException(
                "these outputs do not implement events with an audience: " + getClass());
    }

    /** Emits an entire array as an event for an audience. */
    default void event(Audience audience, int type, byte[] bytes) {
        event(audience, type, bytes, 0, bytes.length);
    }

    /** Emits an event for the one {@link Recipient} with this caller and client id. On a node, it allocates nothing. */
    default void eventFor(String caller, long clientId, int type, byte[] bytes, int offset, int length) {
        event(Audience.of(new Recipient(caller, clientId)), type, bytes, offset, length);
    }

    /**
     * Schedules a timer, replacing any timer with the same id. Timers survive restarts, failovers and snapshots. If the
     * deadline has already passed, the timer fires soon, as a separate input.
     *
     * @param timerId any id that the application chooses
     * @param deadlineNanos the earliest {@link InputContext#timestampNanos()} at which the timer fires
     */
    void scheduleTimer(long timerId, long deadlineNanos);

    /**
     * Cancels a timer. It will not fire, even if its deadline has already passed.
     *
     * @param timerId the timer's id; an unknown id is ignored
     */
    void cancelTimer(long timerId);

    /**
     * Returns how many more bytes this output can take. A call succeeds if it costs at most that many:
     *
     * <ul>
     *   <li>The reply costs its length.
     *   <li>An event costs 8 bytes plus its length.
     *   <li>An audience other than {@link Audience#EVERYBODY} adds 4 bytes, plus the cost of each distinct recipient.
     *   <li>A recipient costs 4 bytes plus 2 for each {@code char} of its caller, or 12 bytes if it has no caller.
     *   <li>Scheduling a timer costs 17 bytes, and cancelling one 9.
     * </ul>
     *
     * <p>The default stands for no limit, so an implementation that wraps another must forward this method.
     */
    default int remainingBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Marks this output as a fallback: the state machine has hit a bug or the output limit, has undone the input, and
     * replies with an error. After an oversized output, call it before you emit the fallback, because it then discards the
     * events and timer changes so far.
     *
     * <p>DSFM logs and counts the failure. If another instance executes the input without failing, that instance's output
     * is released, and this instance is quarantined as if it had thrown.
     *
     * <p>A fallback is compared like any output, so it must not depend on the exception.
     */
    default void markFailed(Throwable cause) {}

    /**
     * Internal: describes the calls that a service has sent, for {@link TextFormat#formatSentCalls}. The description is not
     * part of the output, which has only the calls' fingerprint. The array is not copied.
     */
    default void describeSentCalls(byte[] description) {}

    /**
     * Internal: reports that this execution is not a result, because it ran into a limit of this JVM. The state machine
     * has emitted nothing, and is in the state from before the call. DSFM repeats the call, or the group fails it.
     */
    default void markAborted(Throwable cause) {
        throw new IllegalStateException("the call was aborted: " + cause, cause);
    }
}
