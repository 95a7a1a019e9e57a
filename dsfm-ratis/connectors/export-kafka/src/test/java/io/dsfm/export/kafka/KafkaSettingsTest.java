package io.dsfm.export.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KafkaSettingsTest {

    private static final String SERVERS = "127.0.0.1:9092";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesAsWindowsSavesThem(String charset, @TempDir Path directory) throws IOException {
        String text = "\ufeffclient.id = Zo\u00eb \r\n# a comment\r\nssl.key.password=a\\\r\n  b\r\n";
        Path file = Files.writeString(directory.resolve("client.properties"), text, Charset.forName(charset));

        assertThat(KafkaSettings.of(SERVERS, KafkaSettings.read(file)).admin())
                .containsEntry("client.id", "Zo\u00eb")
                .containsEntry("ssl.key.password", "ab");
    }

    @ParameterizedTest
    @CsvSource({
        "acks,1",
        "enable.idempotence,false",
        "isolation.level,read_uncommitted",
        "transactional.id,mine",
        "retries,0",
        "linger.ms,soon",
        "security.protocol,TLS"
    })
    void namesASettingThatIsInvalidOrUnsafe(String key, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KafkaSettings.of(SERVERS, Map.of(key, value)))
                .withMessageContainingAll(key, value);
    }

    @Test
    void acceptsAFileThatOtherClientsShare() {
        KafkaSettings settings = KafkaSettings.of(
                SERVERS,
                Map.of(
                        "bootstrap.servers", "127.0.0.1:1",
                        "acks", "ALL",
                        "group.id", "readers",
                        "value.serializer", "com.example.Missing",
                        "auto.offset.reset", "latest",
                        "max.block.ms", "600000",
                        "linger.ms", "1000",
                        "request.timeout.ms", "60000"));

        assertThat(settings.consumer())
                .containsEntry("bootstrap.servers", SERVERS)
                .containsEntry("auto.offset.reset", "none")
                .containsKeys("sasl.login.connect.timeout.ms", "sasl.login.read.timeout.ms")
                .doesNotContainKey("group.id");
        assertThat(settings.producer("id", 2_000))
                .containsEntry("acks", "all")
                .containsEntry("batch.size", 2_000)
                .containsEntry("max.block.ms", 65_000)
                .containsEntry("linger.ms", 5)
                .containsEntry("delivery.timeout.ms", 65_000);
        assertThat(settings.unknownKeys()).isEmpty();
    }

    @Test
    void reportsMisspelledKeysButNotStrayText() {
        assertThat(KafkaSettings.of(SERVERS, Map.of("securty.protocol", "SSL", "hunter2\";", ""))
                        .unknownKeys())
                .containsExactly("securty.protocol");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "kafka", "kafka:9092,", "kafka:port", "ann:hunter2@kafka:9092"})
    void rejectsMalformedServers(String servers) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KafkaSettings.of(servers, Map.of()))
                .withMessageContaining("accepted")
                .withMessageNotContaining("hunter2");
    }

    @Test
    void aPasswordStaysData() {
        String password = " a\" debug=\"true\"; \\n\n\u20ac // ";
        KafkaSettings settings = KafkaSettings.of(
                        SERVERS, Map.of("security.protocol", "sasl_ssl", "sasl.mechanism", "SCRAM-SHA-512"))
                .withLogin("ann", password);

        Password jaas = new Password((String) settings.admin().get("sasl.jaas.config"));
        Map<String, ?> options = JaasContext.loadClientContext(Map.of("sasl.jaas.config", jaas))
                .configurationEntries()
                .get(0)
                .getOptions();
        assertThat(options).isEqualTo(Map.of("username", "ann", "password", password));
        assertThat(settings).hasToString(SERVERS);
    }

    @Test
    void aLoginNeedsASaslProtocolAndMechanism() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KafkaSettings.of(SERVERS, Map.of()).withLogin("ann", "x"))
                .withMessageContaining("security.protocol=PLAINTEXT");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KafkaSettings.of(SERVERS, Map.of("security.protocol", "SASL_SSL"))
                        .withLogin("ann", "x"))
                .withMessageContaining("sasl.mechanism=GSSAPI");
    }
}
