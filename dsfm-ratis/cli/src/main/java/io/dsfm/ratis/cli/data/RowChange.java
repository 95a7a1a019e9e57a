package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two states of a row as JSON, which is {@code null} where the row does not exist. */
record RowChange(String first, String second) {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    ObjectNode addTo(ObjectNode object, String firstName, String secondName) {
        return object.putRawValue(firstName, new RawValue(first)).putRawValue(secondName, new RawValue(second));
    }

    /** Returns an indented line for each field that differs. */
    String text() {
        try {
            return text("row", MAPPER.readTree(first), MAPPER.readTree(second), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(String name, JsonNode one, JsonNode other, String prefix) {
        if (!one.isObject() || !other.isObject()) {
            return one.equals(other) ? "" : "\n    " + name + ": " + value(one) + " -> " + value(other);
        }
        return Stream.concat(one.properties().stream(), other.properties().stream())
                .map(Map.Entry::getKey)
                .distinct()
                .map(field -> text(prefix + field, one.path(field), other.path(field), prefix + field + "."))
                .collect(Collectors.joining());
    }

    private static Object value(JsonNode node) {
        return node.isNull() || node.isMissingNode() ? "none" : node;
    }
}
