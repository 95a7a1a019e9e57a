package io.dsfm.ratis.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.FullDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What becomes of a command whose output goes nowhere. */
final class StandardOutputTest {

    private final StringWriter err = new StringWriter();

    @Test
    void aFullDiskIsTold() {
        assertThat(run(new FullDisk())).isEqualTo(1);
        assertThat(err)
                .hasToString("dsfm: the output cannot be written: No space left on device" + System.lineSeparator());
    }

    @Test
    void whoReadsNoFurtherIsNotTroubled() {
        int exitCode = run(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        });

        assertThat(exitCode).isZero();
        assertThat(err.toString()).isEmpty();
    }

    private int run(OutputStream out) {
        CommandLine commandLine = Dsfm.commandLine(Map.of(), new ByteArrayInputStream(new byte[0]));
        return commandLine
                .setOut(new PrintWriter(new StandardOutput(out, false), true, UTF_8))
                .setErr(new PrintWriter(err))
                .execute("--help");
    }
}
