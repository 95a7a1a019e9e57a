package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.InputContext;

/**
 * Receives the measurements of a service's calls. The names come from the service's code, never from a caller: a method
 * is a declared rpc or the message type of a timer, and is empty if the call names none. A code is the name of a gRPC
 * status code, and is empty if the call succeeded.
 *
 * <p>Threading: any thread, concurrently.
 *
 * <p>Determinism: a service passes the clock's readings back, and uses them for nothing else.
 */
public interface CallRecorder {

    /** The duration of a call that the group has failed without running it. An aborted attempt is reported separately. */
    long NOT_RUN = -1;

    /** Reads the clock by which calls are timed. */
    long nanoTime();

    /** Follows an input or a timer. */
    void onInput(InputContext context, String method, String code, long durationNanos);

    /** Follows a query. */
    void onQuery(String caller, String method, String code, long durationNanos);
}
