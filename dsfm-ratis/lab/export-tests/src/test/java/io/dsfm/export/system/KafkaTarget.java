package io.dsfm.export.system;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.export.Position;
import io.dsfm.export.SinkException;
import io.dsfm.export.kafka.KafkaSettings;
import io.dsfm.export.kafka.KafkaSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A topic of a Kafka broker, to which exporters log in with SASL. */
final class KafkaTarget extends Target {

    private static final String TOPIC = "events";

    private final Path config;
    private final Path password;
    private final Broker broker;
    private final Supplier<List<String>> restartFlags;
    /** Only reads the position, which costs the broker less than following the events. */
    private final KafkaSink observer;

    /** Starts the broker with {@code brokerFlags}, without waiting for it. */
    KafkaTarget(Path directory, List<String> brokerFlags, Supplier<List<String>> restartFlags) throws IOException {
        super(directory);
        this.restartFlags = restartFlags;
        StringBuilder settings = new StringBuilder("security.protocol=SASL_PLAINTEXT\r\nsasl.mechanism=PLAIN\r\n");
        Broker.QUICK_RECONNECT.forEach((key, value) -> settings.append(key + "=" + value + "\r\n"));
        config = Files.writeString(directory.resolve("client.properties"), settings);
        password = Files.writeString(directory.resolve("password"), Broker.PASSWORD + "\n");
        broker = new Broker(directory, brokerFlags);
        observer =
                new KafkaSink(KafkaSettings.of(broker.address(), Broker.QUICK_RECONNECT), TOPIC, result -> List.of());
    }

    void awaitReady() throws Exception {
        broker.awaitReady();
    }

    @Override
    List<String> options() {
        return List.of(
                "--kafka=" + broker.saslAddress(),
                "--topic=" + TOPIC,
                "--kafka-config=" + config,
                "--user=" + Broker.USER,
                "--password-file=" + password);
    }

    @Override
    long exported() throws IOException, SinkException {
        broker.requireAlive();
        try {
            Position position = observer.read().position();
            return position == null ? 0 : position.sequence();
        } catch (SinkException e) {
            if (e.kind() != SinkException.Kind.TRANSIENT) {
                throw e;
            }
            observer.disconnect();
            return 0;
        }
    }

    @Override
    void killAndRestart() throws Exception {
        broker.killAndRestart(restartFlags.get());
        broker.awaitReady();
    }

    @Override
    List<Row> rows() throws Exception {
        List<Row> rows = new ArrayList<>();
        for (String value : broker.read(TOPIC)) {
            JsonNode json = JSON.readTree(value);
            rows.add(new Row(
                    json.get("sequence").longValue(),
                    json.get("ordinal").intValue(),
                    Instant.parse(json.get("time").textValue()),
                    json.get("type").textValue(),
                    json.get("event")));
        }
        return rows;
    }

    @Override
    void stop() {
        broker.close();
        observer.disconnect();
    }

    @Override
    public String toString() {
        return "Kafka";
    }
}
