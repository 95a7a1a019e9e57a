package io.dsfm.ratis.api.tracing;

import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.config.NodeConfig;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Builds an OpenTelemetry SDK from the standard variables. It exports only spans, and is not registered globally. */
final class OwnSdk {

    /** The only one that the JDK's HTTP client can send. gRPC would bring OkHttp and Kotlin. */
    static final String PROTOCOL = "http/protobuf";

    /** How long a collector that does not answer may delay the node's shutdown. */
    private static final long FLUSH_SECONDS = 2;

    private static final AttributeKey<String> SERVICE_NAME = AttributeKey.stringKey("service.name");

    private OwnSdk() {}

    static Tracing start(NodeConfig config) {
        OpenTelemetrySdk sdk = AutoConfiguredOpenTelemetrySdk.builder()
                .setServiceClassLoader(OwnSdk.class.getClassLoader())
                .disableShutdownHook() // it would drop the spans of the calls that a graceful shutdown still answers
                .addPropertiesCustomizer(given -> Map.of(
                        "otel.exporter.otlp.traces.protocol", PROTOCOL,
                        // The port reads the W3C headers itself, and the SDK would fail on a format that it lacks.
                        "otel.propagators", "none",
                        "otel.metrics.exporter", "none",
                        "otel.logs.exporter", "none"))
                .addResourceCustomizer((resource, given) -> named(resource, config.group()))
                .build()
                .getOpenTelemetrySdk();
        return new OpenTelemetryTracing(sdk, config, () -> sdk.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS));
    }

    private static Resource named(Resource resource, String group) {
        String name = resource.getAttribute(SERVICE_NAME);
        boolean isGiven = name != null && !name.startsWith("unknown_service");
        return isGiven
                ? resource
                : resource.toBuilder().put(SERVICE_NAME, group).build();
    }
}
