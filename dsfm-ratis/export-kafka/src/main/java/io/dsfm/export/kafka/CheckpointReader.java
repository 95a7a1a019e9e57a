package io.dsfm.export.kafka;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Follows the committed records of the position topic. Each call continues where the previous one ended.
 *
 * <p>Threading: the exporter's thread.
 */
final class CheckpointReader implements AutoCloseable {

    static final String KEY = "position";

    private static final Duration POLL = Duration.ofMillis(100);

    private final Consumer<String, byte[]> consumer;
    private final TopicPartition partition;
    private final Duration timeout;
    private byte @Nullable [] last;

    /** Takes ownership of a consumer with {@code read_committed}. A read fails after {@code timeout} without progress. */
    CheckpointReader(Consumer<String, byte[]> consumer, TopicPartition partition, Duration timeout) {
        this.consumer = consumer;
        this.partition = partition;
        this.timeout = timeout;
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
    }

    /** Returns the last checkpoint before any open transaction, without waiting for that transaction. */
    @Nullable
    StoredCheckpoint readStable() throws SinkException {
        return readTo(consumer.endOffsets(List.of(partition)).get(partition));
    }

    /** Returns the last checkpoint, after waiting for every transaction that began before {@code offsetEnd}. */
    @Nullable
    StoredCheckpoint readTo(long offsetEnd) throws SinkException {
        long offset = consumer.position(partition);
        if (offset > offsetEnd) {
            throw new SinkException(Kind.TRANSIENT, "the position topic has shrunk: topic=" + partition.topic());
        }
        long progressNanos = System.nanoTime();
        while (offset < offsetEnd) {
            for (ConsumerRecord<String, byte[]> record : consumer.poll(POLL)) {
                if (KEY.equals(record.key())) {
                    last = record.value();
                }
            }
            long next = consumer.position(partition);
            if (next > offset) {
                offset = next;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > timeout.toNanos()) {
                throw new SinkException(
                        Kind.TRANSIENT,
                        "cannot read the position topic to its end, because a transaction is open or the broker is down:"
                                + " topic=" + partition.topic() + ", offset=" + offset + ", endOffset=" + offsetEnd);
            }
        }
        return last == null ? null : decode(last);
    }

    private StoredCheckpoint decode(byte[] value) throws SinkException {
        try {
            return StoredCheckpoint.decode(value);
        } catch (IllegalArgumentException e) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the stored position has an unknown format: topic=" + partition.topic()
                            + "; if a newer version of DSFM wrote it, use that version",
                    e);
        }
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
