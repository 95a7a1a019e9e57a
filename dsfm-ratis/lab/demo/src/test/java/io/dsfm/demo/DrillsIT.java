package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The demonstrations that the demo gives in place of the kill, with real processes. */
@Timeout(600)
@ExtendWith(ColdNodes.class)
final class DrillsIT {

    @TempDir
    private Path directory;

    @Test
    @Tag("extended")
    void detectsADivergence() throws IOException {
        assertReports("--diverge", 1500, "detected a divergence at order 750");
    }

    /** What differs in earnest: see docs/concepts/variants.md. */
    @ParameterizedTest
    @CsvSource({
        "--poison, 3000, crashed the state machines of.*one implementation survived an endless loop",
        "--race, 7000, without the race.*with the race",
        "--stall, 7000, with one instance per node",
        "--upgrade, 2000, the group runs version 6 instead of 5"
    })
    @Tag("extended")
    void demonstratesWhatIdenticalReplicasCannotDo(String demonstration, int orders, String said) throws IOException {
        assertReports(demonstration, orders, said);
    }

    private void assertReports(String demonstration, int orders, String said) throws IOException {
        Path html = directory.resolve("report.html");

        int exitCode = new CommandLine(new DemoCommand())
                .execute(demonstration, "--orders=" + orders, "--rate=1000", "--html=" + html);

        assertThat(exitCode).isZero();
        assertThat(Files.readString(html)).containsPattern("(?s)" + said);
    }

    @Test
    @Tag("extended")
    void membersComeAndGoUnderTheOrders() throws IOException {
        Path html = directory.resolve("report.html");

        int exitCode =
                new CommandLine(new DemoCommand()).execute("--grow", "--orders=1000", "--rate=500", "--html=" + html);

        assertThat(exitCode).isZero();
        assertThat(Files.readString(html))
                .contains(
                        "the leader n2 was removed; members: n3, n4, n5",
                        "highest latency during the membership changes");
    }
}
