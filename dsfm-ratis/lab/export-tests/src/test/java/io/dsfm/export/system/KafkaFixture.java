package io.dsfm.export.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.Position;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.kafka.KafkaSettings;
import io.dsfm.export.kafka.KafkaSink;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.AbstractStringAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Sinks of a real broker, which the tests of a class share. Each test has a topic of its own. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KafkaFixture {

    /** The value of another producer's record. */
    static final String FOREIGN = "hello";

    Broker broker;
    Admin admin;
    String topic;
    String positions;

    private final List<KafkaSink> sinks = new ArrayList<>();

    final void use(Broker started) throws Exception {
        broker = started;
        broker.awaitReady();
        admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
    }

    @AfterAll
    void stopBroker() {
        try (Broker stopping = broker;
                Admin closing = admin) {
            // Closes whichever was started.
        }
    }

    @BeforeEach
    void nameTopics(TestInfo test) {
        useTopic(test.getTestMethod().orElseThrow().getName());
    }

    final void useTopic(String name) {
        topic = name;
        positions = KafkaSink.positionTopic(name);
    }

    @AfterEach
    void disconnect() {
        sinks.forEach(KafkaSink::disconnect);
        sinks.clear();
    }

    /** Writes a record as another producer. */
    final void produce(String value) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", broker.address());
        try (var other = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            other.send(new ProducerRecord<>(topic, 0, null, value)).get();
        }
    }

    static String event(long sequence) {
        return "{\"sequence\":" + sequence
                + ",\"ordinal\":0,\"time\":\"1970-01-01T00:00:00Z\",\"type\":\"Tick\",\"event\":{}}";
    }

    KafkaSink sink(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(Map.of("request.timeout.ms", "60000", "retry.backoff.ms", "20"));
        all.putAll(properties);
        return sink(KafkaSettings.of(broker.address(), all));
    }

    KafkaSink sink(KafkaSettings settings) {
        KafkaSink sink = new KafkaSink(
                settings,
                topic,
                result -> List.of(
                        new JsonEvent(result.sequence(), 0, Instant.EPOCH, "Tick", new String(result.reply(), UTF_8))));
        sinks.add(sink);
        return sink;
    }

    static Checkpoint at(long sequence) {
        return new Checkpoint(new Position("group", sequence, -sequence), "owner", sequence);
    }

    static StreamResult result(long sequence, String json) {
        return new StreamResult(sequence, 0, 0, 1, 1, -sequence, json.getBytes(UTF_8), List.of(), new byte[0]);
    }

    static void write(KafkaSink sink, long first, long last) throws SinkException {
        sink.write(
                LongStream.rangeClosed(first, last)
                        .mapToObj(n -> result(n, "{}"))
                        .toList(),
                at(last));
    }

    void assertTopicHas(int count) throws Exception {
        List<String> expected =
                LongStream.rangeClosed(1, count).mapToObj(KafkaFixture::event).toList();
        // A commit returns before its markers are written.
        Await.reaches("records", count, () -> (long) events().size());
        assertThat(events()).isEqualTo(expected);
    }

    private List<String> events() throws Exception {
        return broker.read(topic).stream()
                .filter(value -> !FOREIGN.equals(value))
                .toList();
    }

    static AbstractStringAssert<?> assertFails(Kind kind, ThrowingCallable call) {
        SinkException failure = catchThrowableOfType(SinkException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.kind()).as(failure.getMessage()).isEqualTo(kind);
        return assertThat(failure.getMessage());
    }
}
