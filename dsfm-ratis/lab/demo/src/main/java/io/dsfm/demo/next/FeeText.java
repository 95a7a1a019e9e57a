package io.dsfm.demo.next;

import io.dsfm.sample.matching.MatchingTextFormat;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** The text format of version 5, extended with fee events. */
final class FeeText extends MatchingTextFormat {

    private static final String NAME = "fee";

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        try {
            return type == Fee.TYPE ? Fee.decode(event).toString() : super.formatEvent(type, event);
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        if (type != Fee.TYPE) {
            return super.eventFields(type, event);
        }
        try {
            Fee fee = Fee.decode(event);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("maker", fee.maker());
            fields.put("makerBalance", fee.makerBalance());
            fields.put("taker", fee.taker());
            fields.put("takerBalance", fee.takerBalance());
            return fields;
        } catch (IllegalArgumentException e) {
            return Map.of(); // formatEvent reports that the event is malformed
        }
    }

    @Override
    public String formatEventType(int type) {
        return type == Fee.TYPE ? NAME : super.formatEventType(type);
    }

    @Override
    public int parseEventType(String text) {
        return text.equals(NAME) ? Fee.TYPE : super.parseEventType(text);
    }
}
