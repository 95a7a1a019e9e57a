package io.dsfm.export.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.Sink;
import io.dsfm.ratis.cli.CommandException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class SecretsTest {

    @TempDir
    private Path directory;

    private static Sink sink(String url) throws CommandException {
        return CommandLine.populateCommand(new JdbcOptions(), "--jdbc", url)
                .sink(new Destination.Shared("default", null, null, result -> List.of()));
    }

    @Test
    void readsAPasswordAsEditorsSaveIt() throws Exception {
        Path file = directory.resolve("password");
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            for (String text : List.of(" p\u00e4ss ", " p\u00e4ss \n", "\ufeff p\u00e4ss \r\n\r\n")) {
                Files.writeString(file, text, Charset.forName(charset));
                assertThat(Password.read(file, Map.of(Password.VARIABLE, "other")))
                        .isEqualTo(" p\u00e4ss ");
            }
        }
        assertThat(Password.read(null, Map.of(Password.VARIABLE, "other"))).isEqualTo("other");
        assertThat(Password.read(null, Map.of())).isNull();
    }

    @Test
    void refusesAFileThatIsNotOneLineWithoutShowingIt() throws Exception {
        Path file = directory.resolve("password");
        for (String text : List.of("", "hunter2\nhunter2", "hunter2".repeat(10_000))) {
            Files.writeString(file, text);
            assertThatThrownBy(() -> Password.read(file, Map.of()))
                    .hasMessageContaining("exactly one line")
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void refusesAUrlWithAPasswordWithoutShowingIt() {
        for (String url : List.of(
                "jdbc:postgresql://h/d?user=u&password=hunter2",
                "jdbc:postgresql://h/d?sslpassword=hunter2",
                "jdbc:postgresql://u:hunter2@h/d",
                "postgres://u:hunter2@h/d",
                "jdbc:sqlserver://h;PWD=hunter2",
                "jdbc:oracle:thin:u/hunter2@h:1521/d")) {
            assertThatThrownBy(() -> sink(url))
                    .hasMessageContaining("--password-file")
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void acceptsOtherUrlsIfADriverDoes() throws Exception {
        assertThat(sink("jdbc:postgresql://[::1]:5432/d?user=ann@example.com&sslpasswordcallback=x"))
                .hasToString("dsfm_events/default");
        assertThatThrownBy(() -> sink("jdbc:postgresql://h:hunter2/d"))
                .hasMessageContaining("malformed")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> sink("jdbc:oracle:thin:@//h:1521/d")).hasMessageContaining("DSFM_CLASSPATH");
    }
}
