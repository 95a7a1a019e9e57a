package io.dsfm.export.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.JsonEvent;
import java.util.HexFormat;

/** Encodes an event as the value of a Kafka record. */
final class EventJson {

    private static final int FIELDS_CHARS = 128;

    private EventJson() {}

    static byte[] encode(JsonEvent event) {
        StringBuilder json = new StringBuilder(FIELDS_CHARS + event.json().length());
        json.append("{\"sequence\":").append(event.sequence());
        json.append(",\"ordinal\":").append(event.ordinal());
        json.append(",\"time\":\"").append(event.time());
        json.append("\",\"type\":\"");
        for (int i = 0; i < event.type().length(); i++) {
            char next = event.type().charAt(i);
            if (next < ' ' || next == '"' || next == '\\') {
                json.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                json.append(next);
            }
        }
        return json.append("\",\"event\":")
                .append(event.json())
                .append('}')
                .toString()
                .getBytes(UTF_8);
    }
}
