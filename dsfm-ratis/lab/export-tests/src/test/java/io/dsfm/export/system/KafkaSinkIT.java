package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.kafka.KafkaSink;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Kafka sink against a real broker. Each test has a topic of its own. */
final class KafkaSinkIT extends KafkaFixture {

    /** Runs an action when a transaction has written its events, but not yet its checkpoint. */
    public static class BeforeCheckpoint implements ProducerInterceptor<byte[], byte[]> {

        static final Map<String, String> SETTING = Map.of("interceptor.classes", BeforeCheckpoint.class.getName());
        static volatile FutureTask<?> action = new FutureTask<>(() -> 0);

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            if (record.key() != null) {
                action.run(); // a task runs only once
            }
            return record;
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    /** Replaces the events, as an interceptor that encrypts them would. */
    public static final class Masking extends BeforeCheckpoint {

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            return record.key() == null ? new ProducerRecord<>(record.topic(), 0, null, new byte[1]) : record;
        }
    }

    @BeforeAll
    void startBroker(@TempDir Path directory) throws Exception {
        use(new Broker(directory, Launcher.QUICK_START));
    }

    @Test
    void aNewWriterAbortsTheOpenTransactionOfTheOldOne() throws Exception {
        KafkaSink old = sink(BeforeCheckpoint.SETTING);
        assertThat(old.fence()).isEqualTo(Checkpoint.NONE);
        write(old, 1, 2);
        KafkaSink next = sink(Map.of());
        FutureTask<Checkpoint> fenced = new FutureTask<>(next::fence);
        BeforeCheckpoint.action = fenced;

        assertFails(Kind.FENCED, () -> write(old, 3, 4));

        assertThat(fenced.get()).isEqualTo(at(2));
        write(next, 3, 5);
        assertTopicHas(5);
    }

    @Test
    void aStandbyNeitherFencesNorWaits() throws Exception {
        KafkaSink standby = sink(Map.of());
        assertThat(standby.read()).isEqualTo(Checkpoint.NONE);
        KafkaSink active = sink(BeforeCheckpoint.SETTING);
        active.fence();
        write(active, 1, 1);
        Await.until("the first checkpoint", () -> standby.read().equals(at(1)));
        FutureTask<Checkpoint> seen = new FutureTask<>(standby::read);
        BeforeCheckpoint.action = seen;

        write(active, 2, 2);

        assertThat(seen.get()).isEqualTo(at(1));
        Await.until("the second checkpoint", () -> standby.read().equals(at(2)));
    }

    @Test
    void aTransactionThatTimedOutIsNotAFencing() throws Exception {
        Map<String, String> settings = new HashMap<>(BeforeCheckpoint.SETTING);
        settings.put("transaction.timeout.ms", "1000");
        KafkaSink sink = sink(settings);
        sink.fence();
        String id = "dsfm-export-" + topic;
        BeforeCheckpoint.action = new FutureTask<>(() -> {
            Await.until(
                    "the abort",
                    () -> admin.describeTransactions(List.of(id))
                                    .description(id)
                                    .get()
                                    .state()
                            == TransactionState.COMPLETE_ABORT);
            return 0;
        });

        assertFails(Kind.TRANSIENT, () -> write(sink, 1, 2));

        sink.disconnect();
        KafkaSink again = sink(Map.of());
        assertThat(again.fence()).isEqualTo(Checkpoint.NONE);
        write(again, 1, 2);
        assertTopicHas(2);
    }

    @Test
    void findsACheckpointBehindAnUnrelatedOpenTransaction() throws Exception {
        KafkaSink old = sink(Map.of());
        old.fence();
        write(old, 1, 1);
        Map<String, Object> config = Map.of("bootstrap.servers", broker.address(), "transactional.id", "unrelated");
        try (var other = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            other.initTransactions();
            other.beginTransaction();
            other.send(new ProducerRecord<>(positions, 0, "other", "other")).get();
            write(old, 2, 3);

            KafkaSink impatient = sink(Map.of("default.api.timeout.ms", "1000", "request.timeout.ms", "1000"));
            assertFails(Kind.TRANSIENT, impatient::fence);

            other.commitTransaction();
        }
        assertThat(sink(Map.of()).fence()).isEqualTo(at(3));
    }

    @Test
    void stopsAtAnUnsuitableCleanupPolicy() throws Exception {
        create(positions, Map.of("cleanup.policy", "compact,delete"));
        assertFails(Kind.PERMANENT, sink(Map.of())::fence).contains(positions, "cleanup.policy to compact");

        topic += "-compacted";
        create(topic, Map.of("cleanup.policy", "compact"));
        assertFails(Kind.PERMANENT, sink(Map.of())::read).contains(topic, "cleanup.policy to delete");
    }

    @Test
    void stopsIfTheTopicIsReplaced() throws Exception {
        KafkaSink sink = sink(Map.of());
        sink.fence();
        write(sink, 1, 3);
        delete(topic);
        create(topic, Map.of());

        assertFails(Kind.TRANSIENT, () -> write(sink, 4, 5));
        sink.disconnect();

        assertFails(Kind.PERMANENT, sink::fence).contains("the topic was deleted", "another --topic");
        assertTopicHas(0);
    }

    @Test
    void doesNotRepeatEventsAfterThePositionWasDeleted() throws Exception {
        KafkaSink sink = sink(BeforeCheckpoint.SETTING);
        sink.fence();
        write(sink, 1, 3);
        BeforeCheckpoint.action = new FutureTask<>(sink(Map.of())::fence);
        assertFails(Kind.FENCED, () -> write(sink, 4, 700)); // aborted records hide the last event
        sink.disconnect();
        delete(positions);

        assertThat(sink.fence()).isEqualTo(Checkpoint.NONE);
        assertFails(Kind.PERMANENT, () -> write(sink, 3, 4)).contains("no export position", "--from 4");

        sink.fence();
        write(sink, 4, 4);
        assertTopicHas(4);
    }

    @Test
    void stopsAtALargeEventUntilTheTopicAcceptsIt() throws Exception {
        create(topic, Map.of("max.message.bytes", "2000"));
        KafkaSink sink = sink(Map.of());
        sink.fence();
        write(sink, 1, 100); // together, these exceed the limit too

        for (int bytes : List.of(3_000, 1_500_000)) { // the broker's limit, and the producer's
            assertFails(Kind.PERMANENT, () -> writeLarge(sink, bytes))
                    .contains("sequence=102", "max.message.bytes=2000");
            sink.disconnect();
            assertThat(sink.fence()).isEqualTo(at(100));
        }
        assertTopicHas(100);

        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        ConfigEntry larger = new ConfigEntry("max.message.bytes", "2000000");
        admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(larger, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Await.until(
                "the new limit",
                () -> admin.describeConfigs(List.of(resource))
                        .all()
                        .get()
                        .get(resource)
                        .get(larger.name())
                        .value()
                        .equals(larger.value()));
        sink.fence();
        writeLarge(sink, 1_500_000);
        assertThat(sink.fence()).isEqualTo(at(102));
    }

    @Test
    void continuesAfterRetentionHasDeletedAllEvents() throws Exception {
        KafkaSink sink = sink(Map.of());
        sink.fence();
        write(sink, 1, 3);
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();

        assertThat(sink.fence()).isEqualTo(at(3));
    }

    @Test
    void findsEventsThatAnInterceptorHasChanged() throws Exception {
        KafkaSink sink = sink(Map.of("interceptor.classes", Masking.class.getName()));
        sink.fence();
        write(sink, 1, 3);

        assertThat(sink.fence()).isEqualTo(at(3));
    }

    @Test
    void doesNotSkipEventsForAnotherHistorysRecord() throws Exception {
        KafkaSink sink = sink(Map.of());
        sink.fence();
        write(sink, 1, 1);

        for (int sequence : List.of(3, 1_000)) { // within the next batch, and beyond it
            produce(event(sequence).replace("1970", "1969"));
            sink.fence();
            assertFails(Kind.PERMANENT, () -> write(sink, 2, 4)).contains("not this group's", "sequence=" + sequence);
        }
    }

    private static void writeLarge(KafkaSink sink, int bytes) throws SinkException {
        sink.write(List.of(result(101, "{}"), result(102, "{\"a\":\"" + "x".repeat(bytes) + "\"}")), at(102));
    }

    private void create(String name, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 1).configs(config)))
                .all()
                .get();
        Await.until("the topic", () -> admin.listTopics().names().get().contains(name));
    }

    private void delete(String name) throws Exception {
        admin.deleteTopics(List.of(name)).all().get();
        Await.until("the deletion", () -> !admin.listTopics().names().get().contains(name));
    }
}
