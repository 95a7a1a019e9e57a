package io.dsfm.export.command;

import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.ratis.cli.common.MetricsPage;
import io.dsfm.ratis.network.http.HttpReply;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;

/** The routes of an exporter's HTTP port. */
final class ExportPages {

    private ExportPages() {}

    static HttpReply readiness(ExportStatus status) {
        boolean isReady = status.problem().isEmpty() && (status.role() == Role.ACTIVE || status.role() == Role.STANDBY);
        String role = status.role().name().toLowerCase(Locale.ROOT);
        // The port has no authentication, and a database's message may quote an event.
        return HttpReply.text(
                isReady ? 200 : 503,
                status.problem().isEmpty() ? role : role + ": the sink or the group is unavailable; see the log");
    }

    /** The label lets alerts group the exporters of one sink. */
    static String metrics(Map<String, ExportStatus> sinks) {
        return MetricsPage.merge(sinks.entrySet().stream()
                .map(sink -> page(sink.getKey(), sink.getValue()))
                .toList());
    }

    private static MetricsPage page(String sink, ExportStatus status) {
        return new MetricsPage("dsfm_export_", "sink", sink)
                .add("active", "1 if this exporter holds the lease.", status.role() == Role.ACTIVE ? 1 : 0)
                .add("standby", "1 if this exporter waits for the lease.", status.role() == Role.STANDBY ? 1 : 0)
                .add("sequence", "Sequence of the last exported result.", status.sequence())
                .add("lag_results", "Results that the sink lacks.", status.lagResults())
                .add(
                        "lag_seconds",
                        "Time since the sink was last known to be caught up.",
                        BigDecimal.valueOf(status.lag().toMillis(), 3))
                .add("results_total", "Results that this exporter has written.", status.results())
                .add("events_total", "Events that this exporter has written.", status.events())
                .add("errors_total", "Failed calls to the sink.", status.errors());
    }
}
