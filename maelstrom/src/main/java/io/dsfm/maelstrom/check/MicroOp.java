package io.dsfm.maelstrom.check;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * A micro-operation of a transaction: {@code ["r", key, value]}, {@code ["append", key, value]} or {@code ["w", key,
 * value]}.
 */
record MicroOp(String kind, String key, JsonNode value) {

    static List<MicroOp> of(Operation transaction) {
        return transaction
                .value()
                .valueStream()
                .map(step -> new MicroOp(step.get(0).asText(), step.get(1).toString(), step.get(2)))
                .toList();
    }

    boolean isRead() {
        return kind.equals("r");
    }

    /** The elements of a list read, as text. Empty if the list does not exist. */
    List<String> elements() {
        return value.valueStream().map(JsonNode::toString).toList();
    }
}
