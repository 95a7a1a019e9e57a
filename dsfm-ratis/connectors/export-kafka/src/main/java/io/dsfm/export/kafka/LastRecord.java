package io.dsfm.export.kafka;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last committed record of a partition. It searches backwards in growing steps, so the cost does not depend on
 * the partition's size, and a later call reads only what is new.
 *
 * <p>Threading: the exporter's thread.
 */
final class LastRecord implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int FIRST_STEP = 64;
    private static final int STEP_GROWTH = 8;

    private final Consumer<String, byte[]> consumer;
    private final TopicPartition partition;
    private final Predicate<ConsumerRecord<String, byte[]>> isWanted;
    private final Duration timeout;

    /** The offset before which {@link #last} is the last one. */
    private long searchedEnd;

    private @Nullable ConsumerRecord<String, byte[]> last;

    /**
     * Takes ownership of a consumer with {@code read_committed}.
     *
     * @param firstOffset where the search ends
     * @param timeout how long a search may make no progress
     */
    LastRecord(
            Consumer<String, byte[]> consumer,
            TopicPartition partition,
            Predicate<ConsumerRecord<String, byte[]>> isWanted,
            long firstOffset,
            Duration timeout) {
        this.consumer = consumer;
        this.partition = partition;
        this.isWanted = isWanted;
        this.searchedEnd = firstOffset;
        this.timeout = timeout;
        consumer.assign(List.of(partition));
    }

    /** Returns the last record before any open transaction, without waiting for that transaction. */
    @Nullable
    ConsumerRecord<String, byte[]> stable() throws SinkException {
        return before(consumer.endOffsets(List.of(partition)).get(partition));
    }

    /** Returns the last record, after waiting for every transaction that began before {@code offsetEnd}. */
    @Nullable
    ConsumerRecord<String, byte[]> before(long offsetEnd) throws SinkException {
        if (offsetEnd < searchedEnd) {
            throw new SinkException(Kind.TRANSIENT, "the topic's offsets went backwards: topic=" + partition.topic());
        }
        if (offsetEnd > searchedEnd) {
            long begin = Math.max(
                    searchedEnd, consumer.beginningOffsets(List.of(partition)).get(partition));
            long from = offsetEnd;
            for (long step = FIRST_STEP; from > begin; step *= STEP_GROWTH) {
                from = Math.max(begin, offsetEnd - step);
                if (scan(from, offsetEnd)) {
                    break;
                }
            }
            searchedEnd = offsetEnd;
        }
        return last;
    }

    /** Returns whether it found a record. */
    private boolean scan(long from, long offsetEnd) throws SinkException {
        consumer.seek(partition, from);
        boolean isFound = false;
        long progressNanos = System.nanoTime();
        for (long offset = from; offset < offsetEnd; ) {
            for (ConsumerRecord<String, byte[]> record : consumer.poll(POLL)) {
                if (isWanted.test(record)) {
                    last = record;
                    isFound = true;
                }
            }
            long next = consumer.position(partition);
            if (next > offset) {
                offset = next;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > timeout.toNanos()) {
                throw new SinkException(
                        Kind.TRANSIENT,
                        "cannot read a topic to its end, because a transaction is open or the broker is down: topic="
                                + partition.topic() + ", offset=" + offset + ", endOffset=" + offsetEnd
                                + "; if this lasts, run kafka-transactions.sh find-hanging");
            }
        }
        return isFound;
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
