package com.example.counter;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.Map;

/** The counter's text format for the command line. */
final class CounterText implements TextFormat {

    @Override
    public byte[] parseInput(String text) {
        String[] words = text.strip().split("\\s+");
        try {
            if (words.length == 2 && words[0].equals("add")) {
                return CounterBytes.number(Long.parseLong(words[1]));
            }
        } catch (NumberFormatException e) {
            // reported below, like any other invalid input
        }
        throw new IllegalArgumentException("not an input: text='" + text + "', accepted: add NUMBER");
    }

    @Override
    public byte[] parseQuery(String text) {
        if (text.strip().equals("value")) {
            return new byte[0];
        }
        throw new IllegalArgumentException("not a query: text='" + text + "', accepted: value");
    }

    @Override
    public String formatInput(ByteBuffer input) {
        return input.remaining() == 8
                ? "add " + input.duplicate().getLong()
                : "malformed " + TextFormat.super.formatInput(input);
    }

    @Override
    public String formatQuery(ByteBuffer query) {
        return query.hasRemaining() ? "malformed " + TextFormat.super.formatInput(query) : "value";
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        if (reply.remaining() != 9) {
            return "unknown " + TextFormat.super.formatReply(reply);
        }
        ByteBuffer fields = reply.duplicate();
        byte code = fields.get();
        return switch (code) {
            case CounterBytes.OK -> "value " + fields.getLong();
            case CounterBytes.MALFORMED -> "rejected: malformed";
            case CounterBytes.OVERFLOW -> "rejected: no room in 64 bits";
            default -> "unknown code " + code;
        };
    }

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        return type == CounterBytes.CHANGED && event.remaining() == 8
                ? "changed to " + event.duplicate().getLong()
                : TextFormat.super.formatEvent(type, event);
    }

    /** The event's JSON in {@code dsfm export}. */
    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        return type == CounterBytes.CHANGED && event.remaining() == 8
                ? Map.of("value", event.duplicate().getLong())
                : Map.of();
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        return formatReply(answer);
    }

    @Override
    public String syntax() {
        return "input: add NUMBER\nquery: value";
    }
}
