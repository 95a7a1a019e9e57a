package io.dsfm.export.command;

import io.dsfm.export.Exporter;
import io.dsfm.export.Sink;
import io.dsfm.export.kafka.KafkaSettings;
import io.dsfm.export.kafka.KafkaSink;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.config.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of the Kafka sink. */
final class KafkaOptions implements Destination {

    @Option(
            names = "--kafka",
            paramLabel = "SERVERS",
            description = "Export to Kafka at these bootstrap servers, as HOST:PORT separated by commas.")
    private @Nullable String servers;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "With --kafka: the topic, which is created if it is missing.")
    private @Nullable String topic;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "With --kafka: a file of Kafka client properties, such as those for TLS and SASL.")
    private @Nullable Path config;

    @Override
    public String option() {
        return "--kafka SERVERS";
    }

    @Override
    public boolean isSelected() {
        return servers != null || topic != null || config != null;
    }

    @Override
    public Sink sink(Shared shared) throws CommandException {
        if (servers == null || topic == null) {
            throw new CommandException(
                    ExitCode.USAGE, "the Kafka sink requires both --kafka SERVERS and --topic TOPIC");
        }
        Supplier<KafkaSettings> settings = settings(servers, shared.user(), shared.password());
        List<String> unknown = settings.get().unknownKeys();
        if (!unknown.isEmpty()) {
            LoggerFactory.getLogger(Exporter.class)
                    .warn("Kafka's clients do not know these settings: file={}, keys={}", config, unknown);
        }
        return new KafkaSink(settings, topic, shared.format());
    }

    /** Returns a supplier that reads the properties and the password again at each call. */
    Supplier<KafkaSettings> settings(String brokers, @Nullable String user, @Nullable Supplier<String> password)
            throws CommandException {
        if (user != null && password == null) {
            throw new CommandException(ExitCode.USAGE, "--user requires a password; accepted: " + Password.SOURCES);
        }
        if (user == null && password != null) {
            throw new CommandException(
                    ExitCode.USAGE, "a password for Kafka requires --user; it came from " + Password.SOURCES);
        }
        UnaryOperator<KafkaSettings> login =
                plain -> user == null || password == null ? plain : plain.withLogin(user, password.get());
        Path file = config;
        if (file == null) {
            return () -> login.apply(KafkaSettings.of(brokers, Map.of()));
        }
        try {
            SecretFile<KafkaSettings> current = new SecretFile<>(file, text -> {
                KafkaSettings plain = KafkaSettings.of(brokers, KafkaSettings.parse(text, file));
                var unused = login.apply(plain); // settings that do not fit the login must not replace good ones
                return plain;
            });
            return () -> login.apply(current.get());
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.USAGE, "--kafka-config: cannot read the file: file=" + file + ", " + e, e);
        }
    }

    @Override
    public String adviceAfterGap() {
        return "stop all exporters, delete the topic " + KafkaSink.positionTopic(String.valueOf(topic))
                + ", and start with --from first";
    }

    @Override
    public String adviceAfterRestore() {
        return "export it to a new --topic with --from first";
    }
}
