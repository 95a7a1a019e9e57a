package io.dsfm.ratis.peers.dsfm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.peers.PeerBench;
import io.dsfm.ratis.peers.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three short DSFM setups through the peer benchmark, and checks the verdicts. It asserts nothing about speed. */
@Tag("extended")
final class PeersIT {

    private static final String SETUPS = "^local, 2 instances$|^failover, covered, 2 instances$";
    private static final long TIMEOUT_MINUTES = 6;

    @TempDir
    private Path directory;

    @Test
    void dsfmIsMeasuredAndPassesTheChecks() throws Exception {
        Path results = directory.resolve("results.jsonl");

        assertThat(run(results, "quick", SETUPS, "-Dbench.warm-up=1", "-Dbench.seconds=1"))
                .as("%s", log())
                .isZero();

        List<JsonNode> rows = Results.read(results).turns();
        assertThat(rows)
                .filteredOn(row -> row.path("measurement").asText().equals("verdict"))
                .hasSize(2)
                .allSatisfy(row -> assertThat(row.path("verdict").asText()).isEqualTo("ok"));
        assertThat(rows)
                .extracting(row -> row.path("measurement").asText())
                .contains("idle", "closed-1", "window-256", "open-1000", "failover-100");
        assertThat(Summary.of(Results.read(results)))
                .contains("256 in flight", "Open loop at 1000", "Failover under 100");
    }

    @Test
    void dsfmGoesThroughTheOperationsScenario() throws Exception {
        Path results = directory.resolve("results.jsonl");

        int exitCode =
                run(results, "operations", "", "-Dbench.state.mebibytes=4", "-Dbench.rate=100", "-Dbench.seconds=1");

        assertThat(exitCode).as("%s", log()).isZero();
        List<JsonNode> rows = Results.read(results).turns();
        assertThat(rows)
                .extracting(row -> row.path("event").asText())
                .contains("snapshot", "leader kill", "restart after the kill", "rolling restart");
        assertThat(rows.get(rows.size() - 1).path("verdict").asText()).isEqualTo("ok");
        assertThat(directory.resolve("logs/dsfm/defaults-committed/node0.log"))
                .content()
                .contains("snapshot restored");
        assertThat(Summary.of(Results.read(results)))
                .contains("rolling restart")
                .doesNotContain("(failed)");
    }

    /** Stands in for the real launcher, whose jars may not be packaged yet. Its nodes do not warm up. */
    private Path launcher(String java, String flags) throws IOException {
        String script = """
                #!/bin/sh
                [ "$1" != node ] || set -- "$@" --no-warm-up
                exec '%s' %s $DSFM_JAVA_OPTS -cp '%s' io.dsfm.ratis.cli.Dsfm "$@"
                """.formatted(java, flags, System.getProperty("java.class.path"));
        Path launcher = Files.writeString(directory.resolve("dsfm"), script);
        return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }

    private int run(Path results, String mode, String setups, String... properties)
            throws IOException, InterruptedException {
        String flags = "--add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/java.nio=ALL-UNNAMED"
                + " --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.base/jdk.internal.misc=ALL-UNNAMED"
                + " -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
        List<String> command = new ArrayList<>();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        command.add(java);
        command.addAll(List.of(properties));
        command.addAll(List.of(flags.split(" ", -1)));
        command.addAll(List.of(
                "-Dbench.failover.rate=100",
                "-Dbench.launcher=" + launcher(java, flags),
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                PeerBench.class.getName(),
                "dsfm",
                "test",
                results.toString(),
                directory.resolve("logs").toString(),
                mode,
                "0",
                setups));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES))
                    .as("%s", log())
                    .isTrue();
            return process.exitValue();
        } finally {
            process.destroy();
        }
    }

    private String log() throws IOException {
        Path log = directory.resolve("log");
        return Files.exists(log) ? Files.readString(log) : "";
    }
}
