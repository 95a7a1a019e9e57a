package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.common.MetricsPage;
import io.dsfm.ratis.network.http.HttpReply;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archiver.Archiver;
import io.dsfm.ratis.stored.archiver.ArchiverStatus;
import io.dsfm.ratis.stored.archiver.RestoreTester;
import org.jspecify.annotations.Nullable;

/** The pages that {@code dsfm archive --http} serves. */
record ArchivePages(
        Archive archive, Archiver archiver, @Nullable RestoreTester tester) {

    HttpReply readiness() {
        ArchiverStatus status = archiver.status();
        if (!status.isCurrent()) {
            return HttpReply.text(503, "the archive lags; see the log");
        }
        return HttpReply.text(200, status.isActive() ? "active" : "standby");
    }

    String metrics() {
        ArchiverStatus status = archiver.status();
        MetricsPage page = new MetricsPage("dsfm_archive_", "archive", archive.toString())
                .add("active", "1 if this archiver holds the lease.", status.isActive() ? 1 : 0)
                .add("lag_seconds", "Age of the last moment that can be restored.", status.lagMillis() / 1e3)
                .add("gaps_total", "Times that this archiver started again from a snapshot.", status.gaps())
                .add("errors_total", "Failed attempts to archive.", status.errors());
        if (tester != null) {
            page.add("restore_test_age_seconds", "Age of the last successful test of a restore.", tester.ageSeconds());
            page.add(
                    "restore_test_interval_seconds",
                    "The interval between tests of a restore.",
                    tester.interval().toMillis() / 1e3);
        }
        return page.toString();
    }
}
