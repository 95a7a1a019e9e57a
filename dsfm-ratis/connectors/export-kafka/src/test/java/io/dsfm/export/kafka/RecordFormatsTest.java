package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.Position;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecordFormatsTest {

    @Test
    void readsAStoredCheckpointOfFormat1() {
        String text = "format=1 topicId=x-_ offsetEnd=9 revision=3 groupId=g sequence=7 chainDigest=fffffffffffffffe"
                + " owner=host 1";

        assertThat(StoredCheckpoint.decode(text.getBytes(UTF_8)))
                .isEqualTo(new StoredCheckpoint(new Checkpoint(new Position("g", 7, -2), "host 1", 3), "x-_", 9));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StoredCheckpoint.decode(
                        text.replace("format=1", "format=2").getBytes(UTF_8)));
    }

    @Test
    void aCheckpointSurvivesEncoding() {
        for (Checkpoint checkpoint : List.of(
                Checkpoint.NONE,
                new Checkpoint(null, "a sequence=1\nb", 1),
                new Checkpoint(new Position("", Long.MAX_VALUE, Long.MIN_VALUE), "", Long.MAX_VALUE))) {
            StoredCheckpoint stored = new StoredCheckpoint(checkpoint, "id", 0);

            assertThat(StoredCheckpoint.decode(stored.encode())).isEqualTo(stored);
        }
    }

    @Test
    void anEventsTypeStaysText() {
        JsonEvent event = new JsonEvent(7, 1, Instant.ofEpochSecond(1, 5), "a\"\\\n\u00e9", "{\"n\":1}");

        assertThat(new String(EventJson.encode(event), UTF_8))
                .isEqualTo("{\"sequence\":7,\"ordinal\":1,\"time\":\"1970-01-01T00:00:01.000000005Z\","
                        + "\"type\":\"a\\u0022\\u005c\\u000a\u00e9\",\"event\":{\"n\":1}}");
    }
}
