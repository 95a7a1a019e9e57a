package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The kit's messages use the application's text format, and fall back to bytes where text is not enough. */
final class FailureTextTest {

    /** Shows a reply as its client, and an answer as its length. */
    private static class Words implements TextFormat {
        @Override
        public byte[] parseInput(String text) {
            return new byte[Integer.parseInt(text.substring("zeros ".length()))];
        }

        @Override
        public String formatInput(ByteBuffer input) {
            return "zeros " + input.remaining();
        }

        @Override
        public byte[] parseQuery(String text) {
            return parseInput(text);
        }

        @Override
        public String formatReply(ByteBuffer reply) {
            return "for " + reply.getLong(8);
        }

        @Override
        public String formatAnswer(ByteBuffer answer) {
            return "size\n" + answer.remaining();
        }
    }

    /** Replies wrongly to client 7 if the input has two bytes, and answers every query wrongly. */
    private static final class Wrong extends Tally {
        @Override
        long client(long clientId) {
            return clientId == 7 && length == 2 ? 8 : clientId;
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return ByteBuffer.allocate(8).putLong(query.remaining()).array();
        }
    }

    @Test
    void aCounterexampleIsTextAndItsRecordingIsBytes() {
        assertThatThrownBy(kit(new Words(), "input 1 1000 7 0000")::run)
                .hasMessageContainingAll(
                        "\n    zeros 2  # client 7", "right: reply for 7,", "wrong: reply for 8,", " 7 0000\")).run();")
                .hasMessageNotContainingAny("bytes", "input: 0000");
        assertThatThrownBy(() -> new TwoVariants(right(new Words()), wrong(new Words())).input("zeros 2"))
                .hasMessageContainingAll("input zeros 2:", "wrong: reply for 8,");
    }

    @Test
    void differentBytesWithTheSameTextAreShownAsBytesToo() {
        TextFormat vague = new Words() {
            @Override
            public String formatReply(ByteBuffer reply) {
                return "ok";
            }
        };
        String answer = "wrong: size\\n8 (bytes 0000000000000001)";

        assertThatThrownBy(kit(vague, "input 1 1000 7 0000")::run)
                .hasMessageContainingAll(
                        "wrong: reply ok,", "wrong, as bytes: reply 00000000000000010000000000000008,");
        assertThatThrownBy(kit(vague, "query 00")::run).hasMessageContainingAll("\n    query zeros 1\n", answer);
        assertThatThrownBy(() -> new TwoVariants(right(vague), wrong(vague)).query("zeros 1"))
                .hasMessageContaining(answer);
        assertThat(SafeText.of(right(vague)).input(new byte[] {5})).isEqualTo("zeros 1 (bytes 05)");
    }

    @Test
    void aFormatThatThrowsLeavesTheBytes() {
        TextFormat broken = new Words() {
            @Override
            public String formatReply(ByteBuffer reply) {
                throw new AssertionError("todo");
            }
        };

        assertThatThrownBy(kit(broken, "input 1 1000 7 0000")::run)
                .hasMessageStartingWith("REPLY")
                .hasMessageContaining("0008 (its textFormat threw java.lang.AssertionError: todo)");
    }

    private static StateMachineTestKit kit(TextFormat format, String step) {
        return StateMachineTestKit.of(right(format), wrong(format))
                .inThisProcessOnly()
                .replay(Recording.of(step));
    }

    private static StateMachineProvider right(TextFormat format) {
        return new Tally.Provided("right", Tally::new, format);
    }

    private static StateMachineProvider wrong(TextFormat format) {
        return new Tally.Provided("wrong", Wrong::new, format);
    }
}
