package io.dsfm.ratis.application.host;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the measurement of a service's call in a host process, until the response takes it to the node. The node cannot
 * time such a call, because inputs are pipelined.
 *
 * <p>Threading: the host's thread, which runs all calls of its service.
 */
final class HostRecorder implements CallRecorder {

    /** A measurement as the node receives it. */
    record Measurement(String method, String code, long durationNanos) {

        static Measurement read(Message message) throws IOException {
            return new Measurement(
                    message.readPrefixedText(),
                    message.readPrefixedText(),
                    message.body().getLong());
        }
    }

    /** Null unless a measurement is waiting. */
    private @Nullable String method;

    private String code = "";
    private long durationNanos;

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void onInput(InputContext context, String method, String code, long durationNanos) {
        keep(method, code, durationNanos);
    }

    @Override
    public void onQuery(String caller, String method, String code, long durationNanos) {
        keep(method, code, durationNanos);
    }

    private void keep(String method, String code, long durationNanos) {
        this.method = method;
        this.code = code;
        this.durationNanos = durationNanos;
    }

    /** Precedes each call. Drops the measurement of an earlier one that had no regular response. */
    void clear() {
        method = null;
    }

    boolean hasMeasurement() {
        return method != null;
    }

    /** Appends the measurement, if there is one. */
    Message appendTo(Message response) {
        return method == null
                ? response
                : response.putPrefixedText(method).putPrefixedText(code).putLong(durationNanos);
    }
}
