package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** docker/dsfm@.service, as systemd reads it. */
final class ServiceUnitTest {

    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    private static final Path UNIT = HOME.resolve("docker/dsfm@.service");

    @TempDir
    private Path folder;

    private String verify(String unit) throws IOException, InterruptedException {
        Path file = folder.resolve("dsfm@n1.service");
        // What it runs has to be there.
        Files.writeString(
                file, unit.replace("/opt/dsfm/bin/dsfm", HOME.resolve("dsfm").toString()));
        Process process = new ProcessBuilder("systemd-analyze", "verify", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() == 0 ? said : "refused: " + said;
    }

    @Test
    void systemdUnderstandsAllOfIt() throws Exception {
        assumeTrue(Programs.find("systemd-analyze").isPresent(), "no systemd-analyze on the PATH");
        String unit = Files.readString(UNIT);

        assertThat(verify(unit)).isEmpty();
        assertThat(verify(Files.readString(UNIT.resolveSibling("dsfm-archive@.service"))))
                .isEmpty();
        assertThat(verify(unit.replace("KillMode=mixed", "KillMode=gentle"))).contains("gentle");
    }

    @Test
    void aKilledInstanceProcessDoesNotStopTheNode() throws IOException {
        assertThat(Files.readAllLines(UNIT)).contains("OOMPolicy=continue");
    }

    @Test
    void aStopWaitsUntilItIsSafeButACrashDoesNot() throws Exception {
        Matcher script = Pattern.compile("(?m)^ExecStop=-/bin/sh -c '(.*)'$").matcher(Files.readString(UNIT));
        assertThat(script.find()).isTrue();
        String command = script.group(1).replace("$$", "$").replace("%i", "n1").replace("/opt/dsfm/bin/dsfm", "echo");

        assertThat(shell("MAINPID=7; " + command)).startsWith("safe-to-stop ").contains("--config /etc/dsfm/n1.yaml");
        assertThat(shell("unset MAINPID; " + command)).isEmpty();
    }

    private static String shell(String script) throws IOException {
        return new String(
                new ProcessBuilder("sh", "-c", script).start().getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void theNodeHasTimeToHandOver() throws IOException {
        Matcher timeout = Pattern.compile("(?m)^TimeoutStopSec=(\\d+)$").matcher(Files.readString(UNIT));

        assertThat(timeout.find()).isTrue();
        assertThat(Long.parseLong(timeout.group(1)))
                .isGreaterThan(NodeConfig.Timeouts.DEFAULT.shutdown().toSeconds());
    }
}
