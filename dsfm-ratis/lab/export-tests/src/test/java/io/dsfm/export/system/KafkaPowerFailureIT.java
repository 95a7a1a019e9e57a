package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.kafka.KafkaSink;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a broker within a transaction, and cuts the tails off its logs, as a power failure does. Each test continues one of
 * the exports that were prepared before that single restart.
 */
@Tag("extended")
final class KafkaPowerFailureIT extends KafkaFixture {

    private static final String TRANSACTION_LOG = "__transaction_state";
    private static final String TRANSACTION_VERSION = "transaction.version";

    /** The size that each topic's log is cut to. */
    private final Map<String, Long> cuts = new HashMap<>();

    private Throwable failureOfWrite;

    /** Runs an action before a record is sent. */
    public static final class BeforeSend implements ProducerInterceptor<byte[], byte[]> {

        static volatile Runnable action = () -> {};

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            action.run();
            return record;
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    @BeforeAll
    void exportAndCutThePower(@TempDir Path directory) throws Exception {
        use(new Broker(directory, Launcher.QUICK_START));
        exportFive("positions", KafkaSink.positionTopic("positions"));
        exportFive("events", "events");
        exportFive("position-marker", "");
        cuts.put(positions, size(positions) - 1);
        exportFive("event-marker", "");
        cuts.put(topic, size(topic) - 1);

        setTransactionVersion(1); // the protocol of Kafka 3
        useTopic("outage");
        KafkaSink sink = sink(Map.of(
                "interceptor.classes", BeforeSend.class.getName(),
                "request.timeout.ms", "4000",
                "default.api.timeout.ms", "4000"));
        Await.until("a producer", () -> isFenced(sink));
        exportFive("coordinator", TRANSACTION_LOG);
        FutureTask<Boolean> kill = new FutureTask<>(broker::close, true);
        BeforeSend.action = kill;
        useTopic("outage");
        failureOfWrite = catchThrowable(() -> write(sink, 1, 2));
        kill.run();
        disconnect();

        for (Map.Entry<String, Long> cut : cuts.entrySet()) {
            try (FileChannel log = FileChannel.open(broker.segment(cut.getKey()), StandardOpenOption.WRITE)) {
                assertThat(log.size()).isGreaterThan(cut.getValue());
                log.truncate(cut.getValue());
            }
        }
        broker.restart(Launcher.QUICK_START);
        broker.awaitReady();
        setTransactionVersion(2);
    }

    /** Exports five events. The named log, if any, will lose what came after the second. */
    private void exportFive(String name, String cutLog) throws Exception {
        useTopic(name);
        KafkaSink sink = sink(Map.of());
        sink.fence();
        write(sink, 1, 2);
        awaitMarkers();
        if (!cutLog.isEmpty()) {
            cuts.put(cutLog, size(cutLog));
        }
        for (int first : List.of(3, 5)) {
            sink.fence(); // a new epoch in either protocol
            write(sink, first, Math.min(first + 1, 5));
        }
        awaitMarkers();
    }

    /** The timeout is short, and the machine may be busy. */
    private static boolean isFenced(KafkaSink sink) {
        try {
            sink.fence();
            return true;
        } catch (SinkException e) {
            assertThat(e.kind()).as(e.getMessage()).isEqualTo(Kind.TRANSIENT);
            return false;
        }
    }

    private void awaitMarkers() throws Exception {
        String id = "dsfm-export-" + topic;
        Await.until(
                "the markers",
                () -> admin.describeTransactions(List.of(id))
                                .description(id)
                                .get()
                                .state()
                        == TransactionState.COMPLETE_COMMIT);
    }

    private long size(String log) throws Exception {
        return Files.size(broker.segment(log));
    }

    private void setTransactionVersion(int version) throws Exception {
        var type = version == 1 ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.UPGRADE;
        admin.updateFeatures(
                        Map.of(TRANSACTION_VERSION, new FeatureUpdate((short) version, type)),
                        new UpdateFeaturesOptions())
                .all()
                .get();
        Await.until(
                "the feature",
                () -> admin.describeFeatures()
                                .featureMetadata()
                                .get()
                                .finalizedFeatures()
                                .get(TRANSACTION_VERSION)
                                .maxVersionLevel()
                        == version);
    }

    @Test
    void aWriteTimesOutWhileTheProducerLooksForItsCoordinator() throws Exception {
        assertFails(Kind.TRANSIENT, () -> {
                    throw failureOfWrite;
                })
                .contains("Kafka does not answer");

        useTopic("outage");
        KafkaSink sink = sink(Map.of());
        assertThat(sink.fence()).isEqualTo(Checkpoint.NONE);
        write(sink, 1, 2);
        assertTopicHas(2);
    }

    @Test
    void skipsTheEventsWhosePositionWasLost() throws Exception {
        useTopic("positions");
        produce(FOREIGN);
        KafkaSink sink = sink(Map.of());
        assertThat(sink.fence()).isEqualTo(at(2));
        write(sink, 3, 3);

        KafkaSink next = sink(Map.of());
        assertThat(next.fence()).isEqualTo(at(3));
        write(next, 4, 6);
        write(next, 7, 7);
        assertTopicHas(7);
    }

    @Test
    void abortsAPositionWhoseMarkerWasLost() throws Exception {
        useTopic("position-marker");
        KafkaSink sink = sink(Map.of());
        assertThat(sink.fence()).isEqualTo(at(4));
        write(sink, 5, 6);
        assertTopicHas(6);
    }

    @Test
    void stopsAtLostEventsWhoseOffsetsOtherRecordsHaveTaken() throws Exception {
        useTopic("events");
        assertFails(Kind.PERMANENT, sink(Map.of())::fence).contains("lost exported events");
        for (int i = 0; i < 5; i++) {
            produce(FOREIGN);
        }
        assertFails(Kind.PERMANENT, sink(Map.of())::fence).contains("lost exported events");
    }

    @Test
    void stopsAtEventsWhoseMarkerWasLostAndUnblocksTheirConsumers() throws Exception {
        useTopic("event-marker");
        assertFails(Kind.PERMANENT, sink(Map.of())::fence).contains("lost exported events", "delete " + positions);

        admin.deleteTopics(List.of(positions)).all().get();
        Await.until("the deletion", () -> !admin.listTopics().names().get().contains(positions));
        KafkaSink sink = sink(Map.of());
        sink.fence();
        assertFails(Kind.PERMANENT, () -> write(sink, 1, 6)).contains("--from 5");
        write(sink, 5, 6);
        assertTopicHas(6);
    }

    @Test
    void restoresTheEpochThatTheCoordinatorHasLost() throws Exception {
        useTopic("coordinator");
        KafkaSink sink = sink(Map.of());
        assertThat(sink.fence()).isEqualTo(at(5));
        write(sink, 6, 6);
        assertTopicHas(6);
    }
}
