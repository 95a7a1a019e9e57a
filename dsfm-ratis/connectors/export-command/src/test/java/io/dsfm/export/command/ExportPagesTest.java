package io.dsfm.export.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class ExportPagesTest {

    private static ExportStatus status(Role role, String problem) {
        return new ExportStatus(role, 1, 2, Duration.ofMillis(3_500), 4, 5, 6, problem);
    }

    @Test
    void theReferenceHasEveryMetricAndNoOther() throws IOException {
        String metrics = ExportPages.metrics(Map.of("a\"b", status(Role.STANDBY, ""), "c", status(Role.ACTIVE, "")));
        var rows = Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\S+ (.*)")
                .matcher(metrics)
                .results()
                .map(metric -> "| `" + metric.group(1) + "` | " + metric.group(3) + " | " + metric.group(2) + " |");

        assertThat(Files.readAllLines(Path.of("../../../docs/reference/metrics.md")))
                .filteredOn(line -> line.startsWith("| `dsfm_export_"))
                .isEqualTo(rows.toList());
        assertThat(metrics.lines())
                .contains("dsfm_export_active{sink=\"c\"} 1")
                .contains("dsfm_export_lag_seconds{sink=\"a\\\"b\"} 3.500", "dsfm_export_active{sink=\"a\\\"b\"} 0");
    }

    @Test
    void aStandbyIsReadyButAnExporterWithAnOutageIsNot() {
        assertThat(ExportPages.readiness(status(Role.STANDBY, "")).status()).isEqualTo(200);
        assertThat(ExportPages.readiness(status(Role.ACTIVE, "no leader")).status())
                .isEqualTo(503);
        assertThat(ExportPages.readiness(status(Role.CONNECTING, "")).status()).isEqualTo(503);
    }
}
