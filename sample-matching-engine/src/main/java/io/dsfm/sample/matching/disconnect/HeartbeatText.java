package io.dsfm.sample.matching.disconnect;

import io.dsfm.sample.matching.MatchingTextFormat;
import java.nio.ByteBuffer;
import java.util.Locale;

/** The engine's text format, with the command {@code heartbeat MILLIS}. */
final class HeartbeatText extends MatchingTextFormat {

    private static final String VERB = "heartbeat";

    @Override
    public byte[] parseInput(String text) {
        if (!text.strip().startsWith(VERB)) {
            return super.parseInput(text);
        }
        String millis = text.strip().substring(VERB.length()).strip();
        if (!millis.matches("[0-9]{1,10}") || Long.parseLong(millis) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "invalid interval: word='" + millis + "', accepted: 0 to " + Integer.MAX_VALUE + " milliseconds");
        }
        return new Heartbeat(Integer.parseInt(millis)).encode();
    }

    @Override
    public String formatInput(ByteBuffer input) {
        Heartbeat heartbeat = Heartbeat.decode(input);
        return heartbeat == null ? super.formatInput(input) : VERB + " " + heartbeat.intervalMillis();
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        for (Heartbeat.Status status : Heartbeat.Status.values()) {
            if (reply.equals(ByteBuffer.wrap(status.encode()))) {
                return status.name().toLowerCase(Locale.ROOT);
            }
        }
        return super.formatReply(reply);
    }

    @Override
    public String syntax() {
        return "heartbeat MILLIS                        as in: heartbeat 1000\n" + super.syntax();
    }
}
