package com.example.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;

/** The store's text format for the command line. Keys and values are kept as UTF-8 bytes. */
final class StoreText implements TextFormat {

    @Override
    public byte[] parseInput(String text) {
        String[] words = text.strip().split("\\s+");
        if (words[0].equals("put") && words.length >= 3) {
            String value = text.strip().split("\\s+", 3)[2];
            return Command.put(parseQuery(words[1]), value.getBytes(UTF_8)).toBytes();
        }
        if (words[0].equals("cas") && words.length == 4) {
            return new Command(parseQuery(words[1]), words[2].getBytes(UTF_8), words[3].getBytes(UTF_8)).toBytes();
        }
        throw new IllegalArgumentException("not an input: text='" + text + "', accepted: " + syntax());
    }

    @Override
    public byte[] parseQuery(String text) {
        byte[] key = text.strip().getBytes(UTF_8);
        if (!Command.isKey(key)) {
            throw new IllegalArgumentException("not a key: text='" + text + "', accepted: 1 to 255 bytes in UTF-8");
        }
        return key;
    }

    @Override
    public String formatInput(ByteBuffer input) {
        Command command = Command.read(input.duplicate());
        if (command == null) {
            return "malformed " + TextFormat.super.formatInput(input);
        }
        String key = new String(command.key(), UTF_8);
        String value = new String(command.value(), UTF_8);
        return command.expected() == null
                ? "put " + key + " " + value
                : "cas " + key + " " + new String(command.expected(), UTF_8) + " " + value;
    }

    @Override
    public String formatQuery(ByteBuffer query) {
        return UTF_8.decode(query.duplicate()).toString();
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        return switch (statusOf(reply)) {
            case Store.OK -> "ok";
            case Store.NOT_FOUND -> "rejected: no such key";
            case Store.MISMATCH -> "rejected: another value";
            default -> "rejected: malformed";
        };
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        if (statusOf(answer) != Store.OK) {
            return formatReply(answer);
        }
        return UTF_8.decode(answer.duplicate().position(answer.position() + 1)).toString();
    }

    private static byte statusOf(ByteBuffer reply) {
        return reply.hasRemaining() ? reply.get(reply.position()) : Store.MALFORMED;
    }

    @Override
    public String syntax() {
        return "put KEY VALUE, or cas KEY OLD NEW; a query is a KEY";
    }
}
