package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.EventFormat;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Writes each event as a JSON record to partition 0 of a topic. Consumers must use {@code read_committed}.
 *
 * <p>Each transaction also writes the checkpoint to the compacted topic {@code TOPIC.dsfm-position}; a consumer group's
 * offsets would expire. All exporters of a topic share the transactional id {@code dsfm-export-TOPIC}, so {@link #fence}
 * makes the broker finish the previous writer's transaction and reject its later ones. {@link #read} has no producer.
 *
 * <p>Threading: the exporter's thread.
 */
public final class KafkaSink implements Sink {

    private static final int TOPIC_CHARS_MAX = 249 - Topics.POSITION_SUFFIX.length();
    private static final byte[] POSITION_KEY = CheckpointReader.KEY.getBytes(UTF_8);
    private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofMillis(500);

    /** Time to abort an open transaction, which would otherwise block consumers until it times out. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(2);

    private final KafkaSettings settings;
    private final String topic;
    private final EventFormat format;
    private final boolean mayAppend;

    private @Nullable Admin admin;
    private @Nullable Topics topics;
    private @Nullable CheckpointReader reader;
    private @Nullable Producer<byte[], byte[]> producer;

    /** The offset after the last committed event. */
    private long offsetEnd;

    private long topicsCheckedNanos;

    /**
     * Creates a sink without connecting. Missing topics are created with the brokers' default replication factor.
     *
     * @param mayAppend whether to accept a topic that has records but no stored position. Otherwise that stops the
     *     export, because the position may have been deleted, and the events would be duplicated.
     * @throws IllegalArgumentException if the topic's name is invalid
     */
    public KafkaSink(KafkaSettings settings, String topic, EventFormat format, boolean mayAppend) {
        if (!topic.matches("[a-zA-Z0-9._-]{1," + TOPIC_CHARS_MAX + "}") || topic.matches("\\.\\.?")) {
            throw new IllegalArgumentException("invalid topic name: found '" + topic + "'; accepted: 1 to "
                    + TOPIC_CHARS_MAX + " characters of a-z, A-Z, 0-9, '.', '_' and '-'");
        }
        this.settings = settings;
        this.topic = topic;
        this.format = format;
        this.mayAppend = mayAppend;
    }

    @Override
    public Checkpoint read() throws SinkException {
        return call(() -> {
            if (reader == null) {
                reader = newReader(prepareTopics());
            }
            StoredCheckpoint stored = reader.readStable();
            return stored == null ? Checkpoint.NONE : stored.checkpoint();
        });
    }

    @Override
    public Checkpoint fence() throws SinkException {
        closeProducer(Duration.ZERO);
        closeReader(); // the topics may have been replaced while it followed them
        return call(() -> {
            Topics found = prepareTopics();
            producer = create(() -> new KafkaProducer<>(
                    settings.producer("dsfm-export-" + topic, found.maxMessageBytes()),
                    new ByteArraySerializer(),
                    new ByteArraySerializer()));
            producer.initTransactions();
            // Before the checkpoint: if another exporter takes over now, its first events must not look foreign.
            boolean hasRecords = found.events().offsetEnd(admin()) > 0;
            StoredCheckpoint stored;
            try (CheckpointReader fresh = newReader(found)) {
                // The last stable offset is not enough: an unrelated open transaction would hide later checkpoints.
                stored = fresh.readTo(found.positions().offsetEnd(admin()));
            }
            if (stored == null) {
                return begin(found, hasRecords);
            }
            found.requireContinues(stored, found.events().offsetEnd(admin()));
            offsetEnd = stored.offsetEnd();
            return stored.checkpoint();
        });
    }

    /** Commits an empty checkpoint, so that a topic with our records, even aborted ones, always has a checkpoint. */
    private Checkpoint begin(Topics found, boolean hasRecords) throws SinkException {
        if (hasRecords && !mayAppend) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the topic has records but no export position, so events could be duplicated: topic=" + topic + "; "
                            + found.howToStartOver() + "; to append, pass --from with the first sequence to export");
        }
        offsetEnd = 0;
        write(List.of(), Checkpoint.NONE);
        return Checkpoint.NONE;
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint checkpoint) throws SinkException {
        List<JsonEvent> events = new ArrayList<>();
        for (StreamResult result : results) {
            events.addAll(format.events(result));
        }
        offsetEnd = call(() -> {
            Topics found = Objects.requireNonNull(topics, "write before fence");
            if (System.nanoTime() - topicsCheckedNanos > TOPIC_CHECK_INTERVAL.toNanos()) {
                found.requireUnchanged(admin());
                topicsCheckedNanos = System.nanoTime();
            }
            long startNanos = System.nanoTime();
            try {
                return commit(found, events, checkpoint);
            } catch (InterruptException e) {
                throw e;
            } catch (KafkaException | ExecutionException | IllegalStateException e) {
                throw explain(e, found, events, Duration.ofNanos(System.nanoTime() - startNanos));
            }
        });
    }

    /** Returns the offset after the last event. */
    private long commit(Topics found, List<JsonEvent> events, Checkpoint checkpoint)
            throws SinkException, ExecutionException, InterruptedException {
        Producer<byte[], byte[]> writer = Objects.requireNonNull(producer, "write before fence");
        writer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>(events.size());
        for (JsonEvent event : events) {
            sent.add(writer.send(new ProducerRecord<>(topic, 0, null, EventJson.encode(event))));
        }
        writer.flush();
        long end = offsetEnd;
        for (Future<RecordMetadata> record : sent) {
            long offset = record.get().offset();
            // A broker that creates topics on demand silently replaces a deleted one.
            if (offset >= 0 && offset < end) {
                throw new SinkException(Kind.TRANSIENT, "the topic's offsets went backwards: topic=" + topic);
            }
            end = Math.max(end, offset + 1); // the offset is unknown if the broker saw the batch twice
        }
        byte[] value = new StoredCheckpoint(checkpoint, found.events().id(), end).encode();
        var unused = writer.send(new ProducerRecord<>(found.positions().name(), 0, POSITION_KEY, value));
        writer.commitTransaction(); // fails if a send has failed
        return end;
    }

    private SinkException explain(Exception failure, Topics found, List<JsonEvent> events, Duration age) {
        if (!events.isEmpty()
                && Failures.has(failure, RecordTooLargeException.class, RecordBatchTooLargeException.class)) {
            JsonEvent largest =
                    Collections.max(events, Comparator.comparingInt(event -> EventJson.encode(event).length));
            return new SinkException(
                    Kind.PERMANENT,
                    "an event is too large for Kafka: sequence=" + largest.sequence() + ", ordinal=" + largest.ordinal()
                            + ", bytes=" + EventJson.encode(largest).length + ", topic=" + topic
                            + ", max.message.bytes=" + found.maxMessageBytes()
                            + "; raise the topic's max.message.bytes, and max.request.size if you have set it",
                    failure);
        }
        SinkException explained = Failures.ofTransaction(failure, age, settings.transactionTimeout());
        if (explained.kind() == Kind.FENCED) {
            closeProducer(Duration.ZERO); // the transactional id is no longer ours to abort with
        }
        return explained;
    }

    private Admin admin() throws SinkException {
        if (admin == null) {
            admin = create(() -> Admin.create(settings.admin()));
        }
        return admin;
    }

    private Topics prepareTopics() throws SinkException, ExecutionException, InterruptedException {
        topics = Topics.prepare(admin(), topic, settings.callTimeout());
        topicsCheckedNanos = System.nanoTime();
        return topics;
    }

    private CheckpointReader newReader(Topics found) throws SinkException {
        return new CheckpointReader(
                create(() -> new KafkaConsumer<>(
                        settings.consumer(), new StringDeserializer(), new ByteArrayDeserializer())),
                found.positions().partition(),
                settings.callTimeout());
    }

    private <T> T create(Supplier<T> client) throws SinkException {
        try {
            return client.get();
        } catch (KafkaException e) {
            throw Failures.ofCreation(e, settings.hasLogin());
        }
    }

    private interface Call<T> {
        T run() throws SinkException, ExecutionException, InterruptedException;
    }

    private static <T> T call(Call<T> call) throws SinkException {
        try {
            return call.run();
        } catch (InterruptedException | InterruptException e) {
            Thread.currentThread().interrupt();
            throw new SinkException(Kind.TRANSIENT, "interrupted", e);
        } catch (KafkaException | ExecutionException | IllegalStateException e) {
            throw Failures.of(e);
        }
    }

    @Override
    public void disconnect() {
        boolean isInterrupted = Thread.interrupted(); // Kafka's clients do not close on an interrupted thread
        try {
            closeProducer(ABORT_TIMEOUT);
            closeReader();
            Admin closing = admin;
            admin = null;
            if (closing != null) {
                closing.close(Duration.ZERO);
            }
        } catch (InterruptException e) {
            isInterrupted = true;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeProducer(Duration timeout) {
        Producer<byte[], byte[]> closing = producer;
        producer = null;
        if (closing != null) {
            closing.close(timeout);
        }
    }

    private void closeReader() {
        CheckpointReader closing = reader;
        reader = null;
        if (closing != null) {
            closing.close();
        }
    }

    @Override
    public String toString() {
        return "Kafka topic " + topic + " at " + settings;
    }
}
