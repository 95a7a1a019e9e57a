package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between JSON and the JDK's collections. Unlike Jackson's own conversion, it makes every integer a {@code Long}, and
 * rejects an object that is no JSON value, such as a byte array that the mapping has not decoded.
 */
final class PlainJson {

    private PlainJson() {}

    static Map<String, @Nullable Object> toMap(JsonNode object) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        object.properties().forEach(field -> map.put(field.getKey(), toValue(field.getValue())));
        return map;
    }

    private static @Nullable Object toValue(JsonNode node) {
        if (node.isObject()) {
            return toMap(node);
        }
        if (node.isArray()) {
            List<@Nullable Object> list = new ArrayList<>();
            node.forEach(item -> list.add(toValue(item)));
            return list;
        }
        if (node.isIntegralNumber()) {
            return node.bigIntegerValue().longValueExact();
        }
        if (node.isNumber()) {
            return node.doubleValue();
        }
        if (node.isBoolean()) {
            return node.booleanValue();
        }
        return node.textValue(); // null for JSON's null
    }

    static ObjectNode toObject(Map<?, ?> map) {
        ObjectNode object = Message.JSON.createObjectNode();
        map.forEach((name, value) -> object.set(String.valueOf(name), toNode(value)));
        return object;
    }

    private static JsonNode toNode(@Nullable Object value) {
        if (value == null) {
            return Message.JSON.nullNode();
        }
        if (value instanceof Map<?, ?> map) {
            return toObject(map);
        }
        if (value instanceof Collection<?> items) {
            ArrayNode array = Message.JSON.createArrayNode();
            items.forEach(item -> array.add(toNode(item)));
            return array;
        }
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return Message.JSON.valueToTree(value);
        }
        throw new IllegalArgumentException("the reply contains a "
                + value.getClass().getTypeName() + "; accepted: Map, List, String, Number, Boolean and null");
    }
}
