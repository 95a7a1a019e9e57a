package io.dsfm.ratis.cli.common;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/**
 * Converts a Protobuf message to JSON, including fields that have their default value.
 *
 * <p>Threading: stateless.
 */
public final class MessageJson {

    private MessageJson() {}

    public static ObjectNode of(Message message) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                ArrayNode items = node.putArray(field.getJsonName());
                ((List<?>) message.getField(field)).forEach(item -> items.addPOJO(value(item)));
            } else if (!field.hasPresence() || message.hasField(field)) {
                node.putPOJO(field.getJsonName(), value(message.getField(field)));
            }
        }
        return node;
    }

    private static Object value(Object value) {
        return value instanceof Message message ? of(message) : value;
    }
}
