package io.dsfm.demo.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A tiny run with real processes. How fast anything is, is not its business. */
@Tag("extended")
@ExtendWith(ColdNodes.class)
final class BenchIT {

    @TempDir
    private Path directory;

    private record Reports(String text, JsonNode json, String page) {}

    private Reports bench(String... options) throws IOException {
        Path report = directory.resolve("report.json");
        Path page = directory.resolve("report.html");
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--rounds=1", "--seconds=0.5", "--window=16", "--rates=50"));
        arguments.addAll(List.of("--report=" + report, "--html=" + page));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        int exitCode = new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));

        assertThat(exitCode).as("%s", err).isEqualTo(ExitCode.OK.code());
        return new Reports(out.toString(), new ObjectMapper().readTree(report.toFile()), Files.readString(page));
    }

    @Test
    void measuresBothSidesWithRelaxedDurabilityAndWithOtherBoundsOnEntries() throws Exception {
        Reports reports = bench(
                "--variants=ladder+tree@process",
                "--durability=relaxed",
                "--transport=NETTY",
                "--entries-in-flight=1",
                "--entry-inputs=3",
                "--entry-bytes=65KiB",
                "--warm-up=0",
                "--kills=1");

        assertThat(reports.text())
                .contains("entries in flight 1, inputs per entry 3, entry 65KiB, committed, relaxed")
                .contains("group: leader's instance 1, tree@process: first for")
                .contains("A power loss can lose acknowledged results")
                .contains("1 in flight", "window of 16", "50 per second", "group/plain");
        assertMeasured(reports.json(), "RELAXED", "true");
        assertThat(reports.json().at("/sides/0/settings/entries").asText())
                .isEqualTo("1 in flight, each up to 3 inputs and 65KiB");
        assertThat(reports.json().path("sides"))
                .allMatch(side -> side.path("takeoverMillis").size() == 1);
        assertThat(reports.page()).contains(">plain Ratis, tuned, relaxed</text>");
    }

    @Test
    void measuresBothSidesWithFsyncAndTlsAndSaysSoInEachReport() throws Exception {
        Reports reports = bench("--tls", "--warm-up=0.2");

        assertThat(reports.text()).contains("committed, synced", "1.3 (JDK)", "Ratis gRPC", "group/plain");
        assertThat(reports.page()).contains("1.3 (JDK)", "gRPC; mutual");
        assertThat(reports.json().at("/options/tls").asBoolean()).isTrue();
        assertMeasured(reports.json(), "SYNCED", "false");
    }

    private static void assertMeasured(JsonNode run, String durability, String isUnsafe) {
        assertThat(run.path("columns")).hasSize(3);
        assertThat(run.at("/options/durability").asText()).isEqualTo(durability);
        assertThat(run.path("sides")).hasSize(2).allSatisfy(side -> {
            assertThat(side.path("firstFailure").isNull()).isTrue();
            assertThat(side.path("answersRight").asLong()).isPositive();
            assertThat(side.path("settings")
                            .path("raft.server.log.unsafe-flush.enabled")
                            .asText())
                    .isEqualTo(isUnsafe);
            assertThat(side.path("settings")
                            .path("raft.server.log.async-flush.enabled")
                            .asText())
                    .isEqualTo("false");
        });
    }

    @Test
    void measuresLongInputsOfManyClientsOnFiveNodesKillsLeadersAndDraws() throws Exception {
        Reports reports = bench(
                "--group-only",
                "--release=covered",
                "--payload=16384",
                "--clients=3",
                "--nodes=3,5",
                "--variants=words+powers+shifts",
                "--warm-up=0",
                "--kills=1");

        assertThat(reports.text())
                .contains("bench-counter, 16384 bytes, 3 clients, 3 instances on each of 5 nodes, covered, synced")
                .contains("group: 1 leader kill at 50 per second")
                .containsPattern("(?m)^covered +synced +- +1 in flight")
                .doesNotContain("group/plain");
        assertThat(reports.json().path("runs")).hasSize(2).allSatisfy(run -> {
            assertThat(run.path("sides")).hasSize(1);
            assertThat(run.at("/sides/0/firstFailure").isNull()).isTrue();
            assertThat(run.at("/sides/0/takeoverMillis")).hasSize(1);
            assertThat(run.at("/columns/1/group/p9999Micros").asDouble()).isPositive();
            // A round in which the leader has changed has no such figure.
            assertThat(run.path("columns").findValues("leaderAllocatedBytesPerInput"))
                    .anyMatch(bytes -> bytes.asDouble() > 0);
            assertThat(run.at("/columns/1/group/serverCores").asDouble()).isPositive();
        });
        assertThat(reports.page()).contains("<h2>Scaling: nodes</h2>", "<h2>Failover</h2>", "</html>");
    }
}
