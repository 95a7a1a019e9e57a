package io.dsfm.ratis.api.call;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which calls are traced. It hides OpenTelemetry, which may not be installed.
 *
 * <p>Threading: thread-safe.
 */
public interface Tracing extends AutoCloseable {

    String PARENT_HEADER = "traceparent";

    String STATE_HEADER = "tracestate";

    /** Does not even read a header. */
    Tracing OFF = (protocol, method, headers) -> null;

    enum Protocol {
        GRPC,
        /** JSON, or binary Protobuf without gRPC's framing. */
        CONNECT
    }

    /**
     * Returns the trace of a call that starts now, or null if it is not traced.
     *
     * @param method null if the port does not know it
     * @param headers returns all values of the header with the given lower-case name; used only until this returns
     */
    @Nullable
    CallTrace start(Protocol protocol, @Nullable UnaryMethod method, Function<String, List<String>> headers);

    /** Sends the last spans, without waiting long. */
    @Override
    default void close() {}
}
