package com.example.keyvalue;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The store's text format for the command line. Keys and values are Unicode text, which the store keeps as UTF-8 bytes.
 */
final class StoreText implements TextFormat {

    @Override
    public byte[] parseInput(String text) {
        String[] words = text.strip().split("\\s+", 4);
        if (words[0].equals("put") && words.length >= 3) {
            boolean expires = words.length == 4 && words[2].matches("[0-9]{1,12}ms");
            String value = expires ? words[3] : words[2] + (words.length == 4 ? " " + words[3] : "");
            long millis = expires ? Long.parseLong(words[2].substring(0, words[2].length() - 2)) : 0;
            return new Command(true, key(words[1]), millis, value.getBytes(StandardCharsets.UTF_8)).toBytes();
        }
        if (words[0].equals("remove") && words.length == 2) {
            return new Command(false, key(words[1]), 0, new byte[0]).toBytes();
        }
        throw new IllegalArgumentException("not an input: text='" + text + "', accepted: " + syntax());
    }

    @Override
    public byte[] parseQuery(String text) {
        return Command.bytes(key(text.strip()));
    }

    /** Converts a key to the form used in {@link Command}: one character per UTF-8 byte. */
    private static String key(String word) {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(word);
        if (!bytes.hasRemaining() || bytes.remaining() > Command.KEY_BYTES_MAX) {
            throw new IllegalArgumentException("not a key: text='" + word + "', accepted: 1 to 64 bytes in UTF-8");
        }
        return Command.text(bytes, bytes.remaining());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    @Override
    public String formatInput(ByteBuffer input) {
        Command command = Command.read(input.duplicate());
        if (command == null) {
            return "malformed " + TextFormat.super.formatInput(input);
        }
        if (!command.isPut()) {
            return "remove " + text(Command.bytes(command.key()));
        }
        String life = command.millisToLive() == 0 ? "" : command.millisToLive() + "ms ";
        return "put " + text(Command.bytes(command.key())) + " " + life + text(command.value());
    }

    @Override
    public String formatQuery(ByteBuffer query) {
        return text(query);
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        if (!reply.hasRemaining()) {
            return "unknown";
        }
        ByteBuffer fields = reply.duplicate();
        byte code = fields.get();
        return switch (code) {
            case Reply.OK -> fields.hasRemaining() ? text(fields) : "ok";
            case Reply.MALFORMED -> "rejected: malformed";
            case Reply.NOT_FOUND -> "rejected: no such key";
            case Reply.FULL -> "rejected: full";
            default -> "unknown code " + code;
        };
    }

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        return type == Reply.EXPIRED
                ? "expired: " + text(event)
                : TextFormat.super.formatEvent(type, event);
    }

    /** The event's JSON in {@code dsfm export}. A key that is not UTF-8 has no fields, so its bytes are exported. */
    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        String key = text(event);
        return type == Reply.EXPIRED && StandardCharsets.UTF_8.encode(key).equals(event)
                ? Map.of("key", key)
                : Map.of();
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        return formatReply(answer);
    }

    @Override
    public String syntax() {
        return "put KEY VALUE, put KEY 1500ms VALUE to let it expire, remove KEY; query: KEY";
    }
}
