package com.example.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.statemachine.testkit.MaelstromCall;
import io.dsfm.statemachine.testkit.MaelstromMapping;
import java.util.Map;

/** Lets {@code ./dsfm maelstrom lin-kv} test the store. That workload's keys and values are integers, which are stored as text. */
final class LinKvMapping implements MaelstromMapping {

    @Override
    public String workload() {
        return "lin-kv";
    }

    @Override
    public MaelstromCall call(String type, Map<String, Object> request) {
        byte[] key = bytes(request.get("key"));
        return switch (type) {
            case "read" -> MaelstromCall.query(key, LinKvMapping::readReply);
            case "write" -> update(Command.put(key, bytes(request.get("value"))));
            case "cas" -> update(new Command(key, bytes(request.get("from")), bytes(request.get("to"))));
            default -> throw new IllegalArgumentException("unknown request: " + type);
        };
    }

    private static byte[] bytes(Object number) {
        return number.toString().getBytes(UTF_8);
    }

    private static MaelstromCall update(Command command) {
        return MaelstromCall.input(command.toBytes(), reply -> reply[0] == Store.OK ? Map.of() : error(reply[0]));
    }

    private static Map<String, ?> readReply(byte[] answer) {
        if (answer[0] != Store.OK) {
            return error(answer[0]);
        }
        return Map.of("value", Long.parseLong(new String(answer, 1, answer.length - 1, UTF_8)));
    }

    private static Map<String, ?> error(byte status) {
        return switch (status) {
            case Store.NOT_FOUND -> MaelstromCall.error(MaelstromCall.KEY_DOES_NOT_EXIST, "no such key");
            case Store.MISMATCH -> MaelstromCall.error(MaelstromCall.PRECONDITION_FAILED, "another value");
            default -> throw new IllegalStateException("unexpected status: " + status);
        };
    }
}
