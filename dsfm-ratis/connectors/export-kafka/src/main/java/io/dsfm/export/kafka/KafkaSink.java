package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.EventFormat;
import io.dsfm.export.Exporter;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.Position;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each event as a JSON record to partition 0 of a topic. Consumers must use {@code read_committed}.
 *
 * <p>Each transaction also writes the checkpoint to the compacted topic {@code TOPIC.dsfm-position}; a consumer group's
 * offsets would expire. All exporters of a topic share the transactional id {@code dsfm-export-TOPIC}, so {@link #fence}
 * makes the broker finish the previous writer's transaction and reject its later ones. {@link #read} has no producer.
 *
 * <p>Kafka does not fsync, so the two topics may lose different tails. {@link #fence} therefore compares the checkpoint
 * with the newest event: the export continues after events that the checkpoint lacks, and stops at missing ones.
 *
 * <p>Threading: the exporter's thread.
 */
public final class KafkaSink implements Sink {

    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

    private static final int TOPIC_CHARS_MAX = 249 - Topics.POSITION_SUFFIX.length();
    private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofMillis(500);

    /** Bounds the search for the newest event among the records of other producers. */
    private static final long SEARCHED_OFFSETS_MAX = 1_000_000;

    /** Time to abort an open transaction, which would otherwise block consumers until it times out. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<KafkaSettings> source;
    private final String topic;
    private final EventFormat format;

    /** As of the newest client. */
    private KafkaSettings settings;

    private @Nullable Admin admin;
    private @Nullable Topics topics;
    private @Nullable LastRecord reader;
    private @Nullable Producer<byte[], byte[]> producer;

    /** The offset after the last committed event. */
    private long offsetEnd;

    /** As found by {@link #fence}. */
    private NewestEvent newest = NewestEvent.NONE;

    private boolean hadPosition;
    private long topicsCheckedNanos;

    /**
     * Creates a sink without connecting. Missing topics are created with the brokers' default replication factor.
     *
     * @throws IllegalArgumentException if the topic's name is invalid
     */
    public KafkaSink(KafkaSettings settings, String topic, EventFormat format) {
        this(() -> settings, topic, format);
    }

    /** Creates a sink that asks for its settings whenever it connects, so that credentials can be rotated. */
    public KafkaSink(Supplier<KafkaSettings> source, String topic, EventFormat format) {
        if (!topic.matches("[a-zA-Z0-9._-]{1," + TOPIC_CHARS_MAX + "}") || topic.matches("\\.\\.?")) {
            throw new IllegalArgumentException("invalid topic name: found '" + topic + "'; accepted: 1 to "
                    + TOPIC_CHARS_MAX + " characters of a-z, A-Z, 0-9, '.', '_' and '-'");
        }
        this.source = source;
        this.settings = source.get();
        this.topic = topic;
        this.format = format;
    }

    @Override
    public Checkpoint read() throws SinkException {
        return call(() -> {
            if (reader == null) {
                reader = newReader(prepareTopics().positions(), StoredCheckpoint::isIn, 0);
            }
            StoredCheckpoint stored = StoredCheckpoint.of(reader.stable());
            return stored == null ? Checkpoint.NONE : stored.checkpoint();
        });
    }

    @Override
    public Checkpoint fence() throws SinkException {
        closeProducer(Duration.ZERO);
        closeReader(); // the topics may have been replaced while it followed them
        return call(() -> {
            Topics found = prepareTopics();
            startProducer(found);
            long positionsEnd = found.positions().offsetEnd(admin());
            var stored = StoredCheckpoint.of(readLast(found.positions(), StoredCheckpoint::isIn, 0, positionsEnd));
            long eventsEnd = found.events().offsetEnd(admin());
            if (stored != null) {
                found.requireContinues(stored, eventsEnd);
            }
            findNewestEvent(found, stored == null ? 0 : stored.offsetEnd(), eventsEnd);
            Checkpoint checkpoint = stored == null ? Checkpoint.NONE : stored.checkpoint();
            Position position = checkpoint.position();
            hadPosition = position != null;
            if (position != null && position.sequence() < newest.sequence()) {
                LOG.warn(
                        "Kafka has lost the newest positions, continuing after the topic's newest event: topic={}, position={}, newest={}",
                        topic,
                        position.sequence(),
                        newest.sequence());
            }
            return checkpoint;
        });
    }

    private void startProducer(Topics found) throws SinkException, ExecutionException, InterruptedException {
        String id = "dsfm-export-" + topic;
        TransactionRepair repair = new TransactionRepair(admin(), id, found);
        repair.restoreEpoch();
        Producer<byte[], byte[]> writer = create(() -> new KafkaProducer<>(
                settings.producer(id, found.maxMessageBytes()), new ByteArraySerializer(), new ByteArraySerializer()));
        producer = writer;
        writer.initTransactions();
        for (TopicPartition hanging : repair.hanging()) {
            writer.beginTransaction();
            await(writer.send(new ProducerRecord<>(hanging.topic(), 0, TransactionRepair.KEY, null)));
            writer.abortTransaction();
        }
    }

    /** Offsets alone cannot show a loss, because aborted records and markers may have taken those of the lost events. */
    private void findNewestEvent(Topics found, long exportedEnd, long topicEnd)
            throws SinkException, ExecutionException, InterruptedException {
        long first = Math.max(0, Math.max(exportedEnd - 1, topicEnd - SEARCHED_OFFSETS_MAX));
        Predicate<ConsumerRecord<String, byte[]>> isEvent =
                record -> NewestEvent.of(record.value()).sequence() > 0
                        || (settings.hasInterceptors() && record.offset() == exportedEnd - 1);
        var last = readLast(found.events(), isEvent, first, topicEnd);
        // The last exported event must be there, unless the search stopped short of it, or retention has deleted it.
        boolean isMissing = last == null && first < exportedEnd;
        if (isMissing && found.events().offset(admin(), OffsetSpec.earliest()) < exportedEnd) {
            throw found.lostEvents(exportedEnd);
        }
        newest = last == null ? NewestEvent.NONE : NewestEvent.of(last.value());
        offsetEnd = last == null ? exportedEnd : last.offset() + 1;
    }

    /** Reads beyond the last stable offset, where an unrelated open transaction would hide committed records. */
    private @Nullable ConsumerRecord<String, byte[]> readLast(
            Topics.Topic from, Predicate<ConsumerRecord<String, byte[]>> isWanted, long first, long end)
            throws SinkException {
        try (LastRecord last = newReader(from, isWanted, first)) {
            return last.before(end);
        }
    }

    /** Returns the name of the topic that holds the position of the export to {@code topic}. */
    public static String positionTopic(String topic) {
        return topic + Topics.POSITION_SUFFIX;
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint checkpoint) throws SinkException {
        List<JsonEvent> events = new ArrayList<>();
        for (StreamResult result : results) {
            events.addAll(format.events(result));
        }
        if (!results.isEmpty() && results.get(0).sequence() <= newest.sequence()) {
            requireOwnEvents(results, events);
            events.removeIf(event -> event.sequence() <= newest.sequence());
        }
        commit(events, checkpoint);
    }

    /** The topic has events beyond its position. They may be left out only if this export wrote them. */
    private void requireOwnEvents(List<StreamResult> results, List<JsonEvent> events) throws SinkException {
        long found = newest.sequence();
        if (!hadPosition) {
            // This fails as fenced if another exporter wrote those events after the position was read.
            commit(List.of(), Checkpoint.NONE);
            throw new SinkException(
                    Kind.PERMANENT,
                    "the topic already has events, but no export position: topic=" + topic + ", newest=" + found
                            + ", next=" + results.get(0).sequence()
                            + "; if they are this group's, continue with --from " + (found + 1)
                            + "; otherwise choose another --topic");
        }
        if (!newest.fits(results, events)) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the topic's newest event is not this group's: topic=" + topic + ", sequence=" + found
                            + "; choose another --topic");
        }
    }

    private void commit(List<JsonEvent> events, Checkpoint checkpoint) throws SinkException {
        offsetEnd = call(() -> {
            Topics found = Objects.requireNonNull(topics, "write before fence");
            if (System.nanoTime() - topicsCheckedNanos > TOPIC_CHECK_INTERVAL.toNanos()) {
                found.requireUnchanged(admin());
                topicsCheckedNanos = System.nanoTime();
            }
            long startNanos = System.nanoTime();
            try {
                return transact(found, events, checkpoint);
            } catch (InterruptException e) {
                throw e;
            } catch (KafkaException | ExecutionException | IllegalStateException e) {
                throw explain(e, found, events, Duration.ofNanos(System.nanoTime() - startNanos));
            }
        });
    }

    /** Returns the offset after the last event. */
    private long transact(Topics found, List<JsonEvent> events, Checkpoint checkpoint)
            throws SinkException, ExecutionException, InterruptedException {
        Producer<byte[], byte[]> writer = Objects.requireNonNull(producer, "write before fence");
        writer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>(events.size());
        for (JsonEvent event : events) {
            sent.add(writer.send(new ProducerRecord<>(topic, 0, null, EventJson.encode(event))));
        }
        long end = offsetEnd;
        for (Future<RecordMetadata> record : sent) {
            long offset = await(record).offset();
            // A broker that creates topics on demand silently replaces a deleted one.
            if (offset >= 0 && offset < end) {
                throw new SinkException(Kind.TRANSIENT, "the topic's offsets went backwards: topic=" + topic);
            }
            end = Math.max(end, offset + 1); // the offset is unknown if the broker saw the batch twice
        }
        byte[] value = new StoredCheckpoint(checkpoint, found.events().id(), end).encode();
        var unused = writer.send(
                new ProducerRecord<>(found.positions().name(), 0, StoredCheckpoint.KEY.getBytes(UTF_8), value));
        writer.commitTransaction(); // fails if a send has failed
        return end;
    }

    /** The producer's own delivery timeout does not run while it looks for the transaction coordinator. */
    private RecordMetadata await(Future<RecordMetadata> sent) throws ExecutionException, InterruptedException {
        long millis = settings.callTimeout().toMillis();
        try {
            return sent.get(millis, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no acknowledgement within " + millis + " ms");
        }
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

    private LastRecord newReader(Topics.Topic from, Predicate<ConsumerRecord<String, byte[]>> isWanted, long first)
            throws SinkException {
        var consumer = create(
                () -> new KafkaConsumer<>(settings.consumer(), new StringDeserializer(), new ByteArrayDeserializer()));
        return new LastRecord(consumer, from.partition(), isWanted, first, settings.callTimeout());
    }

    private <T> T create(Supplier<T> client) throws SinkException {
        settings = source.get();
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
        LastRecord closing = reader;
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
