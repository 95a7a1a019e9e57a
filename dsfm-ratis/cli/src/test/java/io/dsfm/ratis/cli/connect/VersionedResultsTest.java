package io.dsfm.ratis.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VersionedResultsTest {

    /** Knows the fields and event types up to its version. */
    private record Format(int version) implements TextFormat {
        @Override
        public String formatReply(ByteBuffer reply) {
            return "v" + version + (reply.get() <= version ? "" : " {\"@unknown\": \"1001\"}");
        }

        @Override
        public String formatEvent(int type, ByteBuffer event) {
            return "v" + version + (event.get() <= version ? "" : " (unknown type)");
        }

        @Override
        public int parseEventType(String text) {
            if (Integer.parseInt(text) > version) {
                throw new IllegalArgumentException("unknown in v" + version);
            }
            return Integer.parseInt(text);
        }
    }

    private final TextFormat format = new VersionedResults(List.of(new Format(1), new Format(2)));

    @Test
    void usesAnotherVersionOnlyForWhatTheActiveOneDoesNotKnow() {
        assertThat(format.formatReply(bytes(1))).isEqualTo("v1");
        assertThat(format.formatReply(bytes(2))).isEqualTo("v2");
        assertThat(format.formatReply(bytes(3))).startsWith("v1 {");
        assertThat(format.formatEvent(0, bytes(1))).isEqualTo("v1");
        assertThat(format.formatEvent(0, bytes(2))).isEqualTo("v2");
    }

    @Test
    void acceptsTheEventTypesOfEveryVersion() {
        assertThat(format.parseEventType("2")).isEqualTo(2);
        assertThatThrownBy(() -> format.parseEventType("3")).hasMessage("unknown in v1");
    }

    private static ByteBuffer bytes(int value) {
        return ByteBuffer.wrap(new byte[] {(byte) value});
    }
}
