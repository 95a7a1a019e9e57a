package io.dsfm.export.kafka;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.SecretFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * The brokers and client properties of a {@link KafkaSink}. The sink's producer, consumer and admin client share them.
 *
 * <p>Threading: immutable.
 *
 * <p>Failure: {@link IllegalArgumentException}, whose message never contains a password.
 */
public final class KafkaSettings {

    private static final String JAAS = "sasl.jaas.config";
    private static final int BATCH_BYTES = 256 * 1024;
    private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
    private static final int RETRY_MILLIS = 5_000;
    private static final int BLOCK_MILLIS_MAX = 60_000;
    private static final int LINGER_MILLIS_MAX = 5;

    /** The settings that exactly-once delivery depends on, with their accepted values. */
    private static final Map<String, List<String>> FIXED = Map.of(
            "acks", List.of("all", "-1"),
            "enable.idempotence", List.of("true"),
            "isolation.level", List.of("read_committed"),
            "transaction.two.phase.commit.enable", List.of("false"),
            "transactional.id", List.of());

    /** Common in files that are shared with other clients, and meaningless here. */
    private static final Set<String> IGNORED =
            Set.of("group.id", "group.instance.id", "enable.auto.commit", "partitioner.class");

    /** Other keys may be pieces of a password on a line that lacks its continuation mark. */
    private static final Pattern PRINTABLE_KEY = Pattern.compile("[a-z]+(\\.[a-z]+)+");

    private static final List<ConfigDef> DEFINITIONS =
            List.of(ProducerConfig.configDef(), ConsumerConfig.configDef(), AdminClientConfig.configDef());

    private final String servers;
    private final Map<String, String> properties;

    private KafkaSettings(String servers, Map<String, String> properties) {
        this.servers = servers;
        this.properties = properties;
    }

    /**
     * Validates and creates settings.
     *
     * @param servers the bootstrap servers as HOST:PORT, separated by commas
     * @param properties Kafka's client properties, such as {@code security.protocol}
     */
    public static KafkaSettings of(String servers, Map<String, String> properties) {
        for (String server : servers.split(",", -1)) {
            if (server.contains("@")) {
                throw new IllegalArgumentException(
                        "a broker's address cannot contain credentials; accepted: HOST:PORT");
            }
            HostPort.parse(server.strip().replaceFirst("^\\w+://", ""));
        }
        Map<String, String> accepted = new TreeMap<>();
        properties.forEach((key, value) -> {
            if (!IGNORED.contains(key) && !key.matches("(key|value)\\.(de)?serializer")) {
                validate(key, value.strip());
                accepted.put(key, value.strip());
            }
        });
        return new KafkaSettings(servers, accepted);
    }

    /** Reads a properties file in UTF-8 or UTF-16, with or without a byte order mark. */
    public static Map<String, String> read(Path file) throws IOException {
        return parse(SecretFile.read(file), file);
    }

    /** Internal: parses the text of a properties file. */
    public static Map<String, String> parse(String text, Path file) {
        Properties loaded = new Properties();
        try {
            loaded.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "malformed Unicode escape: file=" + file + "; write a backslash as \\\\", e);
        }
        Map<String, String> properties = new TreeMap<>();
        loaded.stringPropertyNames().forEach(key -> properties.put(key, loaded.getProperty(key)));
        return properties;
    }

    private static void validate(String key, String value) {
        List<String> accepted = FIXED.get(key);
        if (key.equals("retries") && value.equals("0")) {
            accepted = List.of();
        }
        if (accepted != null && !accepted.contains(value.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("exactly-once delivery does not allow the Kafka setting " + key + "="
                    + value + "; remove it" + (accepted.isEmpty() ? "" : ", or set it to " + accepted.get(0)));
        }
        for (ConfigDef definition : DEFINITIONS) {
            ConfigDef.ConfigKey known = definition.configKeys().get(key);
            // A config provider replaces its variables later.
            if (known != null && accepted == null && !value.contains("${")) {
                try {
                    Object parsed = ConfigDef.parseType(key, value, known.type);
                    if (known.validator != null) {
                        known.validator.ensureValid(key, parsed);
                    }
                } catch (ConfigException e) {
                    throw new IllegalArgumentException("invalid Kafka setting: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Returns settings that log in with SASL. {@code sasl.mechanism} must be PLAIN or one of the SCRAM mechanisms. */
    public KafkaSettings withLogin(String user, String password) {
        if (properties.containsKey(JAAS)) {
            throw new IllegalArgumentException(
                    "the Kafka settings already have a login; remove either " + JAAS + " or the user and password");
        }
        String protocol = properties.getOrDefault("security.protocol", "PLAINTEXT");
        if (!protocol.toUpperCase(Locale.ROOT).startsWith("SASL_")) {
            throw new IllegalArgumentException("a user and password need SASL, but the Kafka settings have"
                    + " security.protocol=" + protocol + "; accepted: SASL_SSL or SASL_PLAINTEXT");
        }
        String mechanism = properties.getOrDefault("sasl.mechanism", "GSSAPI");
        String module = switch (mechanism) {
            case "PLAIN" -> "plain.PlainLoginModule";
            case "SCRAM-SHA-256", "SCRAM-SHA-512" -> "scram.ScramLoginModule";
            default ->
                throw new IllegalArgumentException("a user and password do not work with sasl.mechanism=" + mechanism
                        + "; accepted: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
        };
        Map<String, String> more = new TreeMap<>(properties);
        more.put(
                JAAS,
                "org.apache.kafka.common.security." + module + " required username=" + quoted(user) + " password="
                        + quoted(password) + ";");
        return new KafkaSettings(servers, more);
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** Returns the keys that no Kafka client defines. They are passed on for plugins, but may be misspelled. */
    public List<String> unknownKeys() {
        return properties.keySet().stream()
                .filter(key -> PRINTABLE_KEY.matcher(key).matches() && !key.startsWith("config.providers"))
                .filter(key ->
                        DEFINITIONS.stream().noneMatch(known -> known.names().contains(key)))
                .toList();
    }

    boolean hasLogin() {
        return properties.containsKey(JAAS);
    }

    /** Whether the topic may hold events in another form than the sink's own. */
    boolean hasInterceptors() {
        return properties.containsKey("interceptor.classes");
    }

    /** How long a call may take, including the client's own retries. */
    Duration callTimeout() {
        return Duration.ofMillis(number("default.api.timeout.ms", requestMillis() + RETRY_MILLIS));
    }

    Duration transactionTimeout() {
        return Duration.ofMillis(number("transaction.timeout.ms", 60_000));
    }

    private int requestMillis() {
        return number("request.timeout.ms", REQUEST_TIMEOUT_MILLIS);
    }

    private int number(String key, int otherwise) {
        String value = properties.getOrDefault(key, "");
        return value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : otherwise;
    }

    Map<String, Object> admin() {
        Map<String, Object> all = new HashMap<>();
        all.put("client.id", "dsfm-export");
        all.put("request.timeout.ms", REQUEST_TIMEOUT_MILLIS);
        all.put("default.api.timeout.ms", (int) callTimeout().toMillis());
        // By default, a request to an OAuth token endpoint has no time limit.
        all.put("sasl.login.connect.timeout.ms", REQUEST_TIMEOUT_MILLIS);
        all.put("sasl.login.read.timeout.ms", REQUEST_TIMEOUT_MILLIS);
        all.put("metric.reporters", "");
        all.put("enable.metrics.push", false);
        all.putAll(properties);
        all.keySet().removeAll(FIXED.keySet());
        all.put("bootstrap.servers", servers);
        return all;
    }

    Map<String, Object> consumer() {
        Map<String, Object> all = admin();
        all.remove("interceptor.classes");
        all.put("isolation.level", "read_committed");
        all.put("allow.auto.create.topics", false);
        all.put("auto.offset.reset", "none");
        all.put("fetch.min.bytes", 1);
        all.put("fetch.max.wait.ms", 50); // a waiting fetch delays the next request on its connection
        return all;
    }

    /** Returns the producer's settings for a topic that accepts batches of up to {@code maxMessageBytes}. */
    Map<String, Object> producer(String transactionalId, int maxMessageBytes) {
        Map<String, Object> all = admin();
        // A file that other producers share may ask them to block for ever, or to linger. This one waits for each
        // batch.
        int callMillis = (int) callTimeout().toMillis();
        all.put("max.block.ms", Math.min(number("max.block.ms", callMillis), Math.max(callMillis, BLOCK_MILLIS_MAX)));
        all.put("linger.ms", Math.min(number("linger.ms", LINGER_MILLIS_MAX), LINGER_MILLIS_MAX));
        all.putIfAbsent("delivery.timeout.ms", requestMillis() + RETRY_MILLIS);
        all.putIfAbsent("max.request.size", Math.max(maxMessageBytes, 1024 * 1024));
        // The broker would reject a larger batch, and the producer would have to split and resend it.
        all.put("batch.size", Math.min(number("batch.size", BATCH_BYTES), maxMessageBytes));
        all.put("acks", "all");
        all.put("enable.idempotence", true);
        all.put("transactional.id", transactionalId);
        return all;
    }

    /** Returns the bootstrap servers. */
    @Override
    public String toString() {
        return servers;
    }
}
