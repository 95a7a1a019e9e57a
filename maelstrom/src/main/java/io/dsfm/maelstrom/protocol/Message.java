package io.dsfm.maelstrom.protocol;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Maelstrom message: one line of JSON with {@code src}, {@code dest} and {@code body}.
 *
 * @param body must not be modified after the message is sent
 */
public record Message(String source, String destination, ObjectNode body) {

    /** The shared mapper. It preserves numbers exactly, even those that do not fit a double. */
    public static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private static final Set<String> KEYS = Set.of("id", "src", "dest", "body");

    public static ObjectNode newBody(String type) {
        return JSON.createObjectNode().put("type", type);
    }

    public static ObjectNode error(ErrorCode code, @Nullable String text) {
        return newBody("error").put("code", code.code()).put("text", text);
    }

    public static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /** Parses a node's output as strictly as Maelstrom, which stops reading from a node after one bad line. */
    public static Message parse(String line) throws MalformedMessageException {
        return parse(line, true);
    }

    private static Message parse(String line, boolean rejectsUnknownKeys) throws MalformedMessageException {
        JsonNode node;
        try {
            node = JSON.readTree(line);
        } catch (JsonProcessingException e) {
            throw new MalformedMessageException("not JSON", line);
        }
        if (!node.isObject()) {
            throw new MalformedMessageException("not a JSON object", line);
        }
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            if (rejectsUnknownKeys && !KEYS.contains(entry.getKey())) {
                throw new MalformedMessageException("unknown key " + entry.getKey(), line);
            }
        }
        if (!node.path("src").isTextual() || !node.path("dest").isTextual()) {
            throw new MalformedMessageException("src or dest is not a string", line);
        }
        if (!(node.path("body") instanceof ObjectNode body)) {
            throw new MalformedMessageException("body is not an object", line);
        }
        return new Message(node.path("src").textValue(), node.path("dest").textValue(), body);
    }

    /** Parses a node's input, ignoring unknown keys. Returns empty if the line is malformed or has no sender. */
    public static Optional<Message> decode(String line) {
        try {
            return Optional.of(parse(line, false)).filter(message -> !message.source.isEmpty());
        } catch (MalformedMessageException e) {
            return Optional.empty();
        }
    }

    /** The body's type, or empty if it has none. */
    public String type() {
        return body.path("type").asText("");
    }

    /** The message as text, without a line terminator. */
    public String line() {
        return toJson().toString();
    }

    /** The message as UTF-8, with a line terminator. */
    public byte[] encode() {
        try {
            byte[] text = JSON.writeValueAsBytes(toJson());
            byte[] line = Arrays.copyOf(text, text.length + 1);
            line[text.length] = '\n';
            return line;
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("cannot encode message: type=" + type(), e);
        }
    }

    private JsonNode toJson() {
        return JSON.createObjectNode()
                .put("src", source)
                .put("dest", destination)
                .set("body", body);
    }
}
