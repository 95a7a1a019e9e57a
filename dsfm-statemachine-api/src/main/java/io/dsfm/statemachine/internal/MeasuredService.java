package io.dsfm.statemachine.internal;

/**
 * A service that can measure its calls.
 *
 * <p>Threading: the machine's thread, between two calls.
 */
public interface MeasuredService {

    /** Reports all later calls, other than replayed ones, to this recorder instead of any earlier one. */
    void reportTo(CallRecorder recorder);
}
