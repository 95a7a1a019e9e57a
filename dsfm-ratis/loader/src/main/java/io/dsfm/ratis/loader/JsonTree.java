package io.dsfm.ratis.loader;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON into a tree whose numbers keep their text. Jackson's own nodes lose either digits or the sign of
 * {@code -0.0}. It also accepts the bare {@code NaN} and {@code Infinity} of Python and DuckDB.
 */
final class JsonTree {
    static final JsonNode NAN = new NumberText("NaN");

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private JsonTree() {}

    /** Parses one value, or throws {@link IllegalArgumentException} with the text at the fault. */
    static JsonNode parse(String text) {
        try (JsonParser in = PARSERS.createParser(text)) {
            JsonNode value = read(in, in.nextToken());
            if (in.nextToken() != null) {
                throw new JsonParseException(in, "trailing text");
            }
            return value;
        } catch (JsonProcessingException e) {
            // Jackson's message is advice for programmers.
            long offset = e.getLocation() == null ? 0 : e.getLocation().getCharOffset();
            int start = (int) Math.max(0, Math.min(offset, text.length()) - Cell.CONTEXT_CHARS);
            throw new IllegalArgumentException(
                    "invalid JSON near " + new Cell(0, "", text.substring(start)).quoted(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns null if the text is not JSON. */
    static @Nullable JsonNode tryParse(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static JsonNode read(JsonParser in, @Nullable JsonToken token) throws IOException {
        if (token == null) {
            throw new JsonParseException(in, "no value");
        }
        return switch (token) {
            case START_OBJECT -> readObject(in);
            case START_ARRAY -> readArray(in);
            case VALUE_STRING -> NODES.textNode(in.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new NumberText(in.getText());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
            default -> NODES.nullNode();
        };
    }

    private static JsonNode readObject(JsonParser in) throws IOException {
        ObjectNode object = NODES.objectNode();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            if (object.replace(name, read(in, in.nextToken())) != null) {
                throw new IllegalArgumentException("duplicate field '" + name + "', accepted: each field at most once");
            }
        }
        return object;
    }

    private static JsonNode readArray(JsonParser in) throws IOException {
        ArrayNode array = NODES.arrayNode();
        for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
            array.add(read(in, token));
        }
        return array;
    }

    private static final class NumberText extends POJONode {
        private static final long serialVersionUID = 1;

        NumberText(String text) {
            super(new RawValue(text));
        }

        @Override
        public String asText() {
            return ((RawValue) getPojo()).rawValue().toString();
        }

        @Override
        public JsonNodeType getNodeType() {
            return JsonNodeType.NUMBER;
        }
    }
}
