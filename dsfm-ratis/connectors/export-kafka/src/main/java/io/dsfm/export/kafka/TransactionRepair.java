package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.Exporter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and repairs disagreements between the export's partitions and its transaction coordinator. Kafka does not fsync,
 * so after a power failure or an unclean election, each of their logs may have lost a different tail.
 */
final class TransactionRepair {

    /** The key of a record that is only written to be aborted. */
    static final byte[] KEY = "repair".getBytes(UTF_8);

    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

    private final Admin admin;
    private final String transactionalId;
    private final List<TopicPartition> partitions;

    /** What a partition and, slightly later, the coordinator know about the export's producer. */
    private record Views(ProducerState partition, TransactionDescription coordinator) {}

    TransactionRepair(Admin admin, String transactionalId, Topics topics) {
        this.admin = admin;
        this.transactionalId = transactionalId;
        this.partitions =
                List.of(topics.events().partition(), topics.positions().partition());
    }

    /**
     * Raises the coordinator's epoch to that of the partitions, before a producer starts. They would otherwise reject the
     * producer, or drop its first records as duplicates.
     */
    void restoreEpoch() throws ExecutionException, InterruptedException {
        int lost = describe().values().stream()
                .mapToInt(views ->
                        views.partition().producerEpoch() - views.coordinator().producerEpoch())
                .max()
                .orElse(0);
        if (lost > 0) {
            LOG.warn("Kafka has lost transaction state, restoring it: id={}, epochs={}", transactionalId, lost);
        }
        for (int i = 0; i < lost; i++) {
            admin.fenceProducers(List.of(transactionalId)).all().get();
        }
    }

    /**
     * Returns the partitions where a transaction is still open after a producer has started. Its marker was lost, so it
     * blocks consumers until the producer ends another transaction there.
     */
    List<TopicPartition> hanging() throws ExecutionException, InterruptedException {
        Map<TopicPartition, Views> found = describe();
        found.values()
                .removeIf(views ->
                        views.partition().currentTransactionStartOffset().isEmpty());
        List<TopicPartition> hanging = List.copyOf(found.keySet());
        if (!hanging.isEmpty()) {
            LOG.warn("Kafka has lost the end of a transaction, aborting it: partitions={}", hanging);
        }
        return hanging;
    }

    private Map<TopicPartition, Views> describe() throws ExecutionException, InterruptedException {
        Map<TopicPartition, Views> found = new HashMap<>();
        try {
            var producers = admin.describeProducers(partitions).all().get();
            TransactionDescription coordinator = admin.describeTransactions(List.of(transactionalId))
                    .description(transactionalId)
                    .get();
            producers.forEach((partition, states) -> states.activeProducers().stream()
                    .filter(state -> state.producerId() == coordinator.producerId())
                    .forEach(state -> found.put(partition, new Views(state, coordinator))));
        } catch (ExecutionException e) {
            // The export is new, or the brokers cannot tell. The producer reports a missing permission.
            if (!Failures.has(
                    e,
                    TransactionalIdNotFoundException.class,
                    UnsupportedVersionException.class,
                    AuthorizationException.class)) {
                throw e;
            }
        }
        return found;
    }
}
