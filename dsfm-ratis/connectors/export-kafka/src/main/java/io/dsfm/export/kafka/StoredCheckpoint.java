package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Position;
import io.dsfm.export.SinkException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record of the position topic: one line of text, so that Kafka's console consumer can show it.
 *
 * @param topicId the id of the events topic, which changes if the topic is deleted and created again
 * @param offsetEnd the offset after the last exported event
 */
record StoredCheckpoint(Checkpoint checkpoint, String topicId, long offsetEnd) {

    static final String KEY = "position";

    private static final Pattern FORMAT = Pattern.compile("(?s)format=1 topicId=(\\S+) offsetEnd=(\\d+) revision=(\\d+)"
            + "(?: groupId=(\\S*) sequence=(\\d+) chainDigest=(\\p{XDigit}{16}))? owner=(.*)");

    static boolean isIn(ConsumerRecord<String, byte[]> record) {
        return KEY.equals(record.key());
    }

    /** Returns null for no record, and for a tombstone. */
    static @Nullable StoredCheckpoint of(@Nullable ConsumerRecord<String, byte[]> record) throws SinkException {
        if (record == null || record.value() == null) {
            return null;
        }
        try {
            return decode(record.value());
        } catch (IllegalArgumentException e) {
            throw new SinkException(
                    SinkException.Kind.PERMANENT,
                    "the stored position has an unknown format: topic=" + record.topic()
                            + "; if a newer version of DSFM wrote it, use that version",
                    e);
        }
    }

    byte[] encode() {
        StringBuilder text = new StringBuilder("format=1");
        text.append(" topicId=").append(topicId).append(" offsetEnd=").append(offsetEnd);
        text.append(" revision=").append(checkpoint.revision());
        Position position = checkpoint.position();
        if (position != null) {
            text.append(" groupId=").append(position.groupId());
            text.append(" sequence=").append(position.sequence());
            text.append(" chainDigest=").append(HexFormat.of().toHexDigits(position.chainDigest()));
        }
        return text.append(" owner=").append(checkpoint.owner()).toString().getBytes(UTF_8);
    }

    /** Throws {@link IllegalArgumentException} if the bytes have another format. */
    static StoredCheckpoint decode(byte[] bytes) {
        Matcher fields = FORMAT.matcher(new String(bytes, UTF_8));
        if (!fields.matches()) {
            throw new IllegalArgumentException("not a checkpoint of format 1");
        }
        Position position = fields.group(4) == null
                ? null
                : new Position(
                        fields.group(4),
                        Long.parseLong(fields.group(5)),
                        HexFormat.fromHexDigitsToLong(fields.group(6)));
        return new StoredCheckpoint(
                new Checkpoint(position, fields.group(7), Long.parseLong(fields.group(3))),
                fields.group(1),
                Long.parseLong(fields.group(2)));
    }
}
