package io.dsfm.export.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.kafka.KafkaSettings;
import io.dsfm.ratis.cli.CommandException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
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
                assertThat(Password.source(file, Map.of(Password.VARIABLE, "other"))
                                .get())
                        .isEqualTo(" p\u00e4ss ");
            }
        }
        assertThat(Password.source(null, Map.of(Password.VARIABLE, "other")).get())
                .isEqualTo("other");
        assertThat(Password.source(null, Map.of())).isNull();
    }

    @Test
    void followsARotationAndKeepsThePasswordWhileItsFileIsUnusable() throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "first\n");
        Supplier<String> password = Password.source(file, Map.of());
        for (String text : List.of("", "\ufeff\r\n", "two\nlines")) {
            Files.writeString(file, text);
            assertThat(password.get()).isEqualTo("first");
        }
        Files.delete(file);
        assertThat(password.get()).isEqualTo("first");
        Files.writeString(file, "\ufeffsecond\r\n");
        assertThat(password.get()).isEqualTo("second");
    }

    @Test
    void eachJdbcConnectionAsksForThePassword() throws Exception {
        int closedPort;
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = own.getLocalPort();
        }
        AtomicInteger reads = new AtomicInteger();
        Supplier<String> password = () -> "secret" + reads.incrementAndGet();
        Sink sink = CommandLine.populateCommand(
                        new JdbcOptions(), "--jdbc", "jdbc:postgresql://127.0.0.1:" + closedPort + "/d")
                .sink(new Destination.Shared("default", "ann", password, result -> List.of()));
        for (int connections = 1; connections <= 2; connections++) {
            assertThatThrownBy(sink::read).isInstanceOf(SinkException.class);
            sink.disconnect();
            assertThat(reads).hasValue(connections);
        }
    }

    @Test
    void kafkasSettingsFollowBothOfTheirFiles() throws Exception {
        String sasl = "security.protocol=SASL_SSL\r\nsasl.mechanism=PLAIN\r\n";
        Path file = Files.writeString(directory.resolve("kafka.properties"), sasl + "key.one=1");
        AtomicInteger reads = new AtomicInteger();
        Supplier<KafkaSettings> settings = CommandLine.populateCommand(
                        new KafkaOptions(), "--kafka-config", file.toString())
                .settings("broker:9092", "ann", () -> "secret" + reads.incrementAndGet());
        for (String text : List.of("", "key.two=2", sasl + "acks=0")) {
            Files.writeString(file, text);
            int before = reads.get();
            assertThat(settings.get().unknownKeys()).containsExactly("key.one");
            assertThat(reads).hasValueGreaterThan(before);
        }
        Files.writeString(file, "\ufeff" + sasl + "key.two=2");
        assertThat(settings.get().unknownKeys()).containsExactly("key.two");
    }

    @Test
    void refusesAFileThatIsNotOneLineWithoutShowingIt() throws Exception {
        Path file = directory.resolve("password");
        for (String text : List.of("", "hunter2\nhunter2", "hunter2".repeat(10_000))) {
            Files.writeString(file, text);
            assertThatThrownBy(() -> Password.source(file, Map.of()))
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
