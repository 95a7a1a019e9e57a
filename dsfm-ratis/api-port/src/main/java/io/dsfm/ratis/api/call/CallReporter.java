package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the end of one call to both the port's metrics and the caller's trace. It is created before the request is
 * checked, so that a refusal is reported like any other answer. Only the first end counts.
 *
 * <p>Threading: any thread, one at a time.
 */
public final class CallReporter {

    private static final Answer ABANDONED = Answer.notExecuted(Status.Code.CANCELLED, "the caller has gone");

    private final Methods methods;
    private final long startNanos = System.nanoTime();
    private final @Nullable CallTrace trace;
    private boolean isEnded;

    /** Starts timing a call whose headers have arrived. The port need not know the method. */
    public CallReporter(
            Methods methods, Tracing.Protocol protocol, String fullName, Function<String, List<String>> headers) {
        this.methods = methods;
        Tracing tracing = methods.tracing();
        this.trace = tracing.equals(Tracing.OFF) ? null : tracing.start(protocol, methods.find(fullName), headers);
    }

    /** Returns null unless the call is traced. */
    public @Nullable CallTrace trace() {
        return trace;
    }

    public void onAnswered(Answer answer) {
        if (!isEnded) {
            methods.onAnswered(answer, System.nanoTime() - startNanos);
            end(answer);
        }
    }

    /** The caller has gone before the call could run. It gets no answer, so only its trace shows it. */
    public void onAbandoned() {
        if (!isEnded) {
            end(ABANDONED);
        }
    }

    private void end(Answer answer) {
        isEnded = true;
        if (trace != null) {
            trace.end(answer);
        }
    }
}
