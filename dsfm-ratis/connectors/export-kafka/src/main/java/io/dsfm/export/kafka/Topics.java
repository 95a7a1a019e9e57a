package io.dsfm.export.kafka;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The events topic and the position topic, as they were when the sink connected.
 *
 * @param maxMessageBytes the largest batch that the events topic accepts
 */
record Topics(Topic events, Topic positions, int maxMessageBytes) {

    static final String POSITION_SUFFIX = ".dsfm-position";

    /** With Kafka's defaults, each commit would stay on disk for a week, or until a gigabyte is full. */
    private static final Map<String, String> POSITION_CONFIG = Map.of(
            "cleanup.policy", "compact",
            "segment.bytes", "8388608",
            "delete.retention.ms", "600000");

    private static final int DEFAULT_MESSAGE_BYTES = 1024 * 1024;
    private static final long POLL_MILLIS = 50;

    /** The partition that the sink uses, and the id of its topic. */
    record Topic(TopicPartition partition, String id) {

        String name() {
            return partition.topic();
        }

        /** Returns the high watermark, which is beyond the last stable offset while a transaction is open. */
        long offsetEnd(Admin admin) throws ExecutionException, InterruptedException {
            return offset(admin, OffsetSpec.latest());
        }

        long offset(Admin admin, OffsetSpec which) throws ExecutionException, InterruptedException {
            return admin.listOffsets(Map.of(partition, which))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    private record Described(Topic topic, Config config) {

        String setting(String key, String otherwise) {
            ConfigEntry entry = config.get(key);
            return entry == null || entry.value() == null ? otherwise : entry.value();
        }
    }

    /** Creates the topics that are missing, and checks that both are suitable. */
    static Topics prepare(Admin admin, String name, Duration timeout)
            throws SinkException, ExecutionException, InterruptedException {
        Described positions = describeOrCreate(admin, name + POSITION_SUFFIX, POSITION_CONFIG, timeout);
        String policy = positions.setting("cleanup.policy", "delete");
        if (!policy.equals("compact")) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "retention could delete the export position: topic=" + name + POSITION_SUFFIX + ", cleanup.policy="
                            + policy + "; set the topic's cleanup.policy to compact");
        }
        Described events = describeOrCreate(admin, name, Map.of("cleanup.policy", "delete"), timeout);
        policy = events.setting("cleanup.policy", "delete");
        if (policy.contains("compact")) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "a compacted topic does not accept events, which have no key: topic=" + name + ", cleanup.policy="
                            + policy + "; set the topic's cleanup.policy to delete");
        }
        int maxMessageBytes = Integer.parseInt(events.setting("max.message.bytes", "" + DEFAULT_MESSAGE_BYTES));
        return new Topics(events.topic(), positions.topic(), maxMessageBytes);
    }

    private static Described describeOrCreate(Admin admin, String name, Map<String, String> config, Duration timeout)
            throws ExecutionException, InterruptedException {
        long startNanos = System.nanoTime();
        for (boolean isCreated = false; ; isCreated = true) {
            try {
                Topic topic = describe(admin, name);
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
                return new Described(
                        topic,
                        admin.describeConfigs(List.of(resource)).all().get().get(resource));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)
                        || System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw e;
                }
            }
            if (!isCreated) {
                create(admin, new NewTopic(name, Optional.of(1), Optional.empty()).configs(config));
            }
            Thread.sleep(POLL_MILLIS); // brokers learn of a new topic asynchronously
        }
    }

    private static void create(Admin admin, NewTopic topic) throws ExecutionException, InterruptedException {
        try {
            admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    private static Topic describe(Admin admin, String name) throws ExecutionException, InterruptedException {
        String id = admin.describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .topicId()
                .toString();
        return new Topic(new TopicPartition(name, 0), id);
    }

    /** Fails if a topic was deleted since {@link #prepare}. The next connection decides what that means. */
    void requireUnchanged(Admin admin) throws SinkException, ExecutionException, InterruptedException {
        for (Topic topic : List.of(events, positions)) {
            if (!describe(admin, topic.name()).equals(topic)) {
                throw new SinkException(Kind.TRANSIENT, "a topic was deleted and created again: topic=" + topic.name());
            }
        }
    }

    /** Fails if the events topic was replaced since the checkpoint, or ends before it. */
    void requireContinues(StoredCheckpoint stored, long eventsOffsetEnd) throws SinkException {
        if (stored.offsetEnd() > 0 && !stored.topicId().equals(events.id())) {
            throw discontinued("the topic was deleted after events were exported to it: topic=" + events.name());
        }
        if (eventsOffsetEnd < stored.offsetEnd()) {
            throw lostEvents(stored.offsetEnd());
        }
    }

    SinkException lostEvents(long offsetEnd) {
        return discontinued(
                "the brokers have lost exported events: topic=" + events.name() + ", missingOffset=" + (offsetEnd - 1));
    }

    private SinkException discontinued(String problem) {
        return new SinkException(
                Kind.PERMANENT,
                problem + "; choose another --topic, or stop all exporters and delete " + positions.name()
                        + " to start a new export");
    }
}
