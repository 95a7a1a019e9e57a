package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.JsonEvent;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whether the events beyond a topic's position can be this group's. */
final class NewestEventTest {

    private static final NewestEvent NEWEST = new NewestEvent(7, 1, Instant.ofEpochSecond(70));

    private static JsonEvent event(long sequence, int ordinal, long second) {
        return new JsonEvent(sequence, ordinal, Instant.ofEpochSecond(second), "Paid", "{}");
    }

    private static boolean fits(long lastSequence, JsonEvent... events) {
        byte[] none = {};
        StreamResult last = new StreamResult(lastSequence, lastSequence, 0, 1, 1, 0, none, List.of(), none);
        return NEWEST.fits(List.of(last), List.of(events));
    }

    @Test
    void readsTheSinksOwnRecordsAndNoOthers() {
        assertThat(NewestEvent.of(EventJson.encode(event(7, 1, 70)))).isEqualTo(NEWEST);
        assertThat(NewestEvent.of("{\"id\":7}".getBytes(UTF_8))).isEqualTo(NewestEvent.NONE);
        assertThat(NewestEvent.of(null)).isEqualTo(NewestEvent.NONE);
    }

    @Test
    void resultsThatReachItMustEndThatSequenceWithIt() {
        assertThat(fits(8, event(7, 0, 70), event(7, 1, 70), event(8, 0, 80))).isTrue();
        assertThat(fits(8, event(7, 0, 70), event(8, 0, 80))).isFalse();
        assertThat(fits(7, event(7, 0, 71), event(7, 1, 71))).isFalse();
    }

    @Test
    void earlierResultsMustNotHaveALaterTime() {
        assertThat(fits(6, event(6, 0, 70))).isTrue();
        assertThat(fits(6, event(6, 0, 71))).isFalse();
    }
}
