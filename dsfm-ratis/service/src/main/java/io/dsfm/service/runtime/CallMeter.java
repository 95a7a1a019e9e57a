package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.statemachine.InputContext;
import org.jspecify.annotations.Nullable;

/**
 * Times the calls of one machine for its node. A call costs two readings of the clock, and no allocation. A replay costs
 * neither, and nor does any call outside a node.
 *
 * <p>Threading: any thread. A call's state is only the value of {@link #start}.
 *
 * <p>Determinism: that value must go nowhere but back into this class.
 */
final class CallMeter {

    /** What a node provides. See {@link MachineMeter} for why this is not the node's own interface. */
    interface Recorder {
        long nanoTime();

        void onInput(InputContext context, String method, @Nullable Code code, long durationNanos);

        void onFailed(InputContext context, String method);

        void onQuery(String caller, String method, @Nullable Code code, long durationNanos);
    }

    /** In place of the value of {@link #start}, for a call that is not reported. */
    static final long UNMEASURED = Long.MIN_VALUE;

    private volatile @Nullable Recorder recorder;

    void reportTo(@Nullable Recorder next) {
        recorder = next;
    }

    /** Returns a meter that starts with the same recorder. */
    CallMeter copy() {
        CallMeter copy = new CallMeter();
        copy.reportTo(recorder);
        return copy;
    }

    /** Starts timing a query. */
    long start() {
        Recorder current = recorder;
        return current == null ? UNMEASURED : current.nanoTime();
    }

    /** Starts timing an input or a timer. */
    long start(InputContext input) {
        return input.isReplay() ? UNMEASURED : start();
    }

    /** Ends an input or a timer. The code is null unless the call was rejected or has failed. */
    void onInput(long startNanos, InputContext input, String method, @Nullable Code code) {
        Recorder current = recorder;
        if (current != null && startNanos != UNMEASURED) {
            current.onInput(input, method, code, current.nanoTime() - startNanos);
        }
    }

    /** Reports an input or a timer that the group has failed. */
    void onFailed(InputContext input, String method) {
        Recorder current = recorder;
        if (current != null && !input.isReplay()) {
            current.onFailed(input, method);
        }
    }

    /** Ends a query. The code is null unless the query was rejected or has failed. */
    void onQuery(long startNanos, String caller, String method, @Nullable Code code) {
        Recorder current = recorder;
        if (current != null && startNanos != UNMEASURED) {
            current.onQuery(caller, method, code, current.nanoTime() - startNanos);
        }
    }
}
