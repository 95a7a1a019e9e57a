package io.dsfm.ratis.api.tracing;

import io.dsfm.ratis.api.call.CallTrace;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.config.NodeConfig;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traces the calls that have a valid and sampled {@code traceparent}. It never starts a trace of its own.
 *
 * <p>Threading: thread-safe.
 */
final class OpenTelemetryTracing implements Tracing {

    /** OpenTelemetry's name for a method that the server does not know. The caller's text would be unbounded. */
    private static final String UNKNOWN_METHOD = "_OTHER";

    private static final Headers HEADERS = new Headers();

    private final Tracer tracer;
    private final NodeConfig config;
    private final Runnable onClose;

    OpenTelemetryTracing(OpenTelemetry telemetry, NodeConfig config, Runnable onClose) {
        this.tracer = telemetry.getTracer("io.dsfm");
        this.config = config;
        this.onClose = onClose;
    }

    /** Returns null if the program has not set it. A plain {@code get} would keep the program from ever doing so. */
    static @Nullable Tracing ofGlobal(NodeConfig config) {
        return GlobalOpenTelemetry.isSet()
                ? new OpenTelemetryTracing(GlobalOpenTelemetry.get(), config, () -> {})
                : null;
    }

    @Override
    public @Nullable CallTrace start(
            Protocol protocol, @Nullable UnaryMethod method, Function<String, List<String>> headers) {
        if (headers.apply(PARENT_HEADER).size() != 1) {
            return null;
        }
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        if (!Span.fromContext(parent).getSpanContext().isSampled()) { // a malformed header is not sampled either
            return null;
        }
        String name = method == null ? UNKNOWN_METHOD : MethodTable.fullName(method.descriptor());
        Attributes attributes = Attributes.builder()
                .put("rpc.system.name", protocol == Protocol.GRPC ? "grpc" : "connectrpc")
                .put("rpc.method", name)
                .put("dsfm.group", config.group())
                .put("dsfm.node", config.node())
                .build();
        return new CallSpans(tracer, parent, name, attributes);
    }

    @Override
    public void close() {
        onClose.run();
    }

    private static final class Headers implements TextMapGetter<Function<String, List<String>>> {
        @Override
        @SuppressWarnings("deprecation") // the older versions that a program may bring require it
        public Iterable<String> keys(Function<String, List<String>> headers) {
            return List.of(PARENT_HEADER, STATE_HEADER);
        }

        @Override
        public @Nullable String get(@Nullable Function<String, List<String>> headers, String name) {
            List<String> values = headers == null ? List.of() : headers.apply(name);
            return values.isEmpty() ? null : String.join(",", values).strip();
        }
    }
}
