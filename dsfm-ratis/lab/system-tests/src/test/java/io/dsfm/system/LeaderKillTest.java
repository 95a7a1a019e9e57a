package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.demo.ColdNodes;
import io.dsfm.demo.DemoCommandProvider;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Runs three node processes, kills the leader with SIGKILL under load, and checks every result against a model. This is the
 * end-to-end test of a plain {@code mvn verify}. {@code DemoIT} kills leaders at the other release levels.
 */
@ExtendWith(ColdNodes.class)
@Timeout(180)
final class LeaderKillTest {

    private static final int ORDERS = 2_000;

    @Test
    void theGroupFailsOverAndLosesNoResult(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("report.json");

        int exitCode = new CommandLine(new DemoCommandProvider().command())
                .execute(
                        "--release=committed",
                        "--orders=" + ORDERS,
                        "--rate=1000",
                        "--kills=1",
                        "--ratis-kills=0",
                        "--report=" + file);

        JsonNode report = new ObjectMapper().readTree(file.toFile());
        assertThat(report.get("findings")).isEmpty();
        assertThat(report.get("acknowledged").asLong()).isEqualTo(ORDERS);
        assertThat(report.get("takeoverMillis")).hasSize(1);
        assertThat(report.get("digestsEqual").asBoolean()).isTrue();
        assertThat(exitCode).isZero();
    }
}
