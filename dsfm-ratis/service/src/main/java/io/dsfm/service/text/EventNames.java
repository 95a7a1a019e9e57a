package io.dsfm.service.text;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.Envelope;
import io.dsfm.statemachine.TextFormat;
import java.util.List;
import java.util.Map;

/**
 * Names the 16-bit event types of a service. Any of its messages may be an event. If several hash to one type, a filter
 * cannot tell them apart, so that type's name lists them all: {@code Opened+Closed}.
 */
final class EventNames {

    private final Schema schema;
    private final Map<Integer, List<Descriptor>> byType;

    EventNames(Schema schema) {
        this.schema = schema;
        this.byType = schema.messages().stream()
                .filter(type -> !type.getFile().getName().equals("google/protobuf/descriptor.proto"))
                .collect(groupingBy(type -> Envelope.eventType(type.getFullName())));
    }

    String format(int type) {
        List<Descriptor> messages = byType.get(type);
        return messages == null
                ? Integer.toString(type)
                : messages.stream().map(schema::eventName).collect(joining("+"));
    }

    int parse(String text) {
        if (text.matches("[0-9]+")) {
            return TextFormat.HEXADECIMAL.parseEventType(text);
        }
        for (Map.Entry<Integer, List<Descriptor>> entry : byType.entrySet()) {
            int type = entry.getKey();
            boolean isNamed = entry.getValue().stream()
                    .anyMatch(message -> text.equals(schema.eventName(message)) || text.equals(message.getFullName()));
            if (text.equals(format(type)) || (isNamed && entry.getValue().size() == 1)) {
                return type;
            }
            if (isNamed) {
                throw new IllegalArgumentException("'" + text + "' shares event type " + type
                        + " with another message, accepted: " + format(type) + ", which selects them all");
            }
        }
        throw new IllegalArgumentException("unknown event type: text='" + JsonSyntax.excerpt(text) + "', accepted: "
                + schema.messages().stream()
                        .filter(type -> !type.getFullName().startsWith("google.protobuf."))
                        .map(type -> schema.eventName(type) + ", ")
                        .collect(joining())
                + "0 to 65535");
    }
}
