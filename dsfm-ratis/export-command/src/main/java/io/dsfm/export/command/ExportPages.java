package io.dsfm.export.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.ratis.http.HttpReply;
import io.dsfm.ratis.http.HttpSite;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** The routes of an exporter's HTTP port. */
final class ExportPages {

    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private ExportPages() {}

    /**
     * Returns the routes.
     *
     * @param sink labels the metrics, so that alerts can group the exporters of one sink
     */
    static HttpSite site(String sink, Supplier<ExportStatus> status) {
        return new HttpSite(
                Map.of(
                        "/metrics",
                        accept -> completedFuture(new HttpReply(
                                200, PROMETHEUS, metrics(sink, status.get()).getBytes(UTF_8))),
                        "/livez",
                        accept -> completedFuture(HttpReply.text(200, "alive")),
                        "/readyz",
                        accept -> completedFuture(readiness(status.get()))),
                Map.of(),
                host -> true,
                origin -> false);
    }

    static HttpReply readiness(ExportStatus status) {
        boolean isReady = status.problem().isEmpty() && (status.role() == Role.ACTIVE || status.role() == Role.STANDBY);
        String role = status.role().name().toLowerCase(Locale.ROOT);
        // The port has no authentication, and a database's message may quote an event.
        return HttpReply.text(
                isReady ? 200 : 503,
                status.problem().isEmpty() ? role : role + ": the sink or the group is unavailable; see the log");
    }

    static String metrics(String sink, ExportStatus status) {
        String labels =
                "{sink=\"" + sink.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"} ";
        return metric("active", "1 if this exporter holds the lease.", labels + (status.role() == Role.ACTIVE ? 1 : 0))
                + metric(
                        "standby",
                        "1 if this exporter waits for the lease.",
                        labels + (status.role() == Role.STANDBY ? 1 : 0))
                + metric("sequence", "Sequence of the last exported result.", labels + status.sequence())
                + metric("lag_results", "Results that the sink lacks.", labels + status.lagResults())
                + metric(
                        "lag_seconds",
                        "Time since the sink was last known to be caught up.",
                        labels + BigDecimal.valueOf(status.lag().toMillis(), 3))
                + metric("results_total", "Results that this exporter has written.", labels + status.results())
                + metric("events_total", "Events that this exporter has written.", labels + status.events())
                + metric("errors_total", "Failed calls to the sink.", labels + status.errors());
    }

    private static String metric(String suffix, String help, String sample) {
        String name = "dsfm_export_" + suffix;
        return "# HELP " + name + " " + help + "\n# TYPE " + name
                + (name.endsWith("_total") ? " counter\n" : " gauge\n") + name + sample + "\n";
    }
}
