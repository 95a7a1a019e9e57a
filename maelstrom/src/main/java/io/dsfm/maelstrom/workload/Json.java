package io.dsfm.maelstrom.workload;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.store.Key;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.StepCodec;
import java.nio.charset.StandardCharsets;

/**
 * Converts between protocol JSON and store bytes, and validates request fields. A JSON value is stored as its text, so
 * two values are equal if their texts are.
 */
final class Json {

    private Json() {}

    static ArrayNode array() {
        return Message.JSON.createArrayNode();
    }

    static ObjectNode object() {
        return Message.JSON.createObjectNode();
    }

    /** Returns a required field, whose value may be JSON null. */
    static JsonNode field(ObjectNode body, String name) throws RequestException {
        JsonNode value = body.get(name);
        if (value == null) {
            throw malformed("missing: " + name);
        }
        return value;
    }

    static long integer(JsonNode value, String name) throws RequestException {
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw malformed(name + "=" + value + ", accepted: an integer");
        }
        return value.longValue();
    }

    static long notNegative(JsonNode value, String name) throws RequestException {
        long number = integer(value, name);
        if (number < 0) {
            throw malformed(name + "=" + value + ", accepted: a non-negative integer");
        }
        return number;
    }

    static byte[] bytes(JsonNode value) throws RequestException {
        byte[] bytes = value.toString().getBytes(StandardCharsets.UTF_8);
        if (bytes.length > StepCodec.VALUE_BYTES) {
            throw malformed("value too long: sizeBytes=" + bytes.length + ", accepted: up to " + StepCodec.VALUE_BYTES);
        }
        return bytes;
    }

    static Key key(Space space, JsonNode name) throws RequestException {
        String text = name.toString();
        if (text.getBytes(StandardCharsets.UTF_8).length > Key.NAME_BYTES) {
            throw malformed("key too long: accepted: up to " + Key.NAME_BYTES + " bytes");
        }
        return space.key(text);
    }

    static JsonNode value(byte[] bytes) {
        try {
            return Message.JSON.readTree(new String(bytes, StandardCharsets.UTF_8));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("stored value is not valid JSON", e);
        }
    }

    /** A register's value, or JSON null if it is absent. */
    static JsonNode value(Result result) {
        return result instanceof Result.Value value ? value(value.bytes()) : Message.JSON.nullNode();
    }

    static ArrayNode values(Result result) {
        ArrayNode values = array();
        if (result instanceof Result.Sequence sequence) {
            sequence.items().forEach(item -> values.add(value(item)));
        }
        return values;
    }

    /** A number, or {@code absent} if there is none. */
    static long number(Result result, long absent) {
        return result instanceof Result.Count count ? count.number() : absent;
    }

    static RequestException malformed(String what) {
        return new RequestException(ErrorCode.MALFORMED_REQUEST, what);
    }

    static RequestException unknown(String type) {
        return new RequestException(ErrorCode.NOT_SUPPORTED, "unsupported request: type=" + type);
    }
}
