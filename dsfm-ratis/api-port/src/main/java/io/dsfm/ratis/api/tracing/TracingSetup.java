package io.dsfm.ratis.api.tracing;

import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.config.NodeConfig;
import java.util.Locale;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Chooses a port's tracing: the program's global OpenTelemetry, or else an SDK of its own if the standard variables name an
 * endpoint, or else none.
 *
 * <p>Failure: a wrong setting is a warning, and leaves tracing off. Platforms set these variables for all their processes, so
 * they must not keep a node from starting.
 */
public final class TracingSetup {

    private static final Logger LOG = LoggerFactory.getLogger(TracingSetup.class);

    private static final String API = "io/opentelemetry/api/GlobalOpenTelemetry.class";

    private TracingSetup() {}

    public static Tracing start(NodeConfig config) {
        if (TracingSetup.class.getClassLoader().getResource(API) == null) {
            return Tracing.OFF;
        }
        try {
            Tracing global = OpenTelemetryTracing.ofGlobal(config);
            if (global != null) {
                LOG.info("tracing is on, with the program's OpenTelemetry");
                return global;
            }
            return isExportConfigured() ? startOwn(config) : Tracing.OFF;
        } catch (LinkageError e) {
            // A program may have an old OpenTelemetry on its class path without wanting traces.
            LOG.atLevel(isExportConfigured() ? Level.WARN : Level.INFO)
                    .log(
                            "tracing is off: it needs OpenTelemetry 1.57 or later, and GlobalOpenTelemetry must be set before"
                                    + " the node starts: {}",
                            e.toString());
            return Tracing.OFF;
        } catch (RuntimeException e) {
            LOG.warn("tracing is off, check the OTEL_* variables: {}", e.getMessage());
            return Tracing.OFF;
        }
    }

    private static boolean isExportConfigured() {
        boolean hasEndpoint = !setting("otel.exporter.otlp.traces.endpoint").isEmpty()
                || !setting("otel.exporter.otlp.endpoint").isEmpty();
        return hasEndpoint
                && !setting("otel.sdk.disabled").equalsIgnoreCase("true")
                && !setting("otel.traces.exporter").equals("none");
    }

    private static Tracing startOwn(NodeConfig config) {
        String forTraces = setting("otel.exporter.otlp.traces.protocol");
        String protocol = forTraces.isEmpty() ? setting("otel.exporter.otlp.protocol") : forTraces;
        if (!protocol.isEmpty() && !protocol.equals(OwnSdk.PROTOCOL)) {
            String variable =
                    forTraces.isEmpty() ? "OTEL_EXPORTER_OTLP_PROTOCOL" : "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL";
            throw new IllegalArgumentException("unsupported protocol: " + variable + "=" + protocol + ", accepted: "
                    + OwnSdk.PROTOCOL + ", usually on the collector's port 4318");
        }
        Tracing own = OwnSdk.start(config);
        LOG.info("tracing is on, with the OTLP exporter"); // an endpoint may contain a password
        return own;
    }

    /** Returns a system property or its environment variable, as OpenTelemetry does; empty if neither is set. */
    private static String setting(String name) {
        String variable = System.getenv(name.toUpperCase(Locale.ROOT).replace('.', '_'));
        return System.getProperty(name, Objects.requireNonNullElse(variable, ""))
                .strip();
    }
}
