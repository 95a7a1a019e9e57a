package io.dsfm.service.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The values of a call that succeeded. They belong together, as a payment's id and its merchant do. An exchange also inherits
 * the values of those that its request was built from, since the last step of a workflow may need a value from the first.
 */
final class Exchange {

    /**
     * A scalar, an enum constant or a small message.
     *
     * @param isIssued whether it came from the service, as a new id does, rather than from the request
     */
    record Value(FieldPath path, Object content, boolean isIssued) {}

    private static final int DEPTH_MAX = 5;
    private static final int INHERITED_MAX = 64;
    /** A message is reused as a whole only if it is small. Otherwise, recursive types would grow with each call. */
    private static final int MESSAGE_BYTES_MAX = 128;
    /** Most responses have some of these, and none identifies anything. */
    private static final Set<Object> COMMONPLACE = Set.of("", ByteString.EMPTY, 0, 0L, false, true);

    private final MethodDescriptor method;
    private final String caller;
    /** Selects the one element that is kept of each list, so that the values of different elements are not mixed. */
    private final int element;

    private final Map<FieldPath, Value> own = new LinkedHashMap<>();
    private final Map<FieldPath, Value> inherited = new LinkedHashMap<>();
    private final Set<Object> requested = new HashSet<>();
    private final Set<MethodDescriptor> usedBy = new HashSet<>();
    private boolean isSpent;

    /** Starts with the inherited values. The request must be added next, and then the response and the events. */
    Exchange(MethodDescriptor method, String caller, List<Exchange> parents, int element) {
        this.method = method;
        this.caller = caller;
        this.element = element;
        parents.forEach(parent -> inherit(parent.own.values()));
        parents.forEach(parent -> inherit(parent.inherited.values()));
    }

    private void inherit(Collection<Value> values) {
        for (Value value : values) {
            if (inherited.size() < INHERITED_MAX) {
                inherited.putIfAbsent(value.path(), value);
            }
        }
    }

    void addRequest(FieldPath root, Message request) {
        contents(root, request).forEach((path, content) -> {
            requested.add(content);
            add(path, content);
        });
    }

    void addOutput(FieldPath root, Message responseOrEvent) {
        contents(root, responseOrEvent).forEach(this::add);
    }

    private void add(FieldPath path, Object content) {
        inherited.remove(path);
        boolean isIssued = !requested.contains(content) && !COMMONPLACE.contains(content);
        own.putIfAbsent(path, new Value(path, content, isIssued));
    }

    private Map<FieldPath, Object> contents(FieldPath root, Message message) {
        Map<FieldPath, Object> contents = new LinkedHashMap<>();
        collect(root, message, 0, contents);
        return contents;
    }

    private void collect(FieldPath parent, Message message, int depth, Map<FieldPath, Object> contents) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object content = content(message, field);
            if (content instanceof Message nested) {
                if (nested.getSerializedSize() <= MESSAGE_BYTES_MAX) {
                    contents.put(parent.child(field), nested);
                }
                if (depth < DEPTH_MAX) {
                    collect(parent.child(field), nested, depth + 1, contents);
                }
            } else if (content != null) {
                contents.put(parent.child(field), content);
            }
        }
    }

    /** Returns null for an absent field. One without presence is never absent, since a first version may be zero. */
    private @Nullable Object content(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            int count = message.getRepeatedFieldCount(field);
            return count == 0 ? null : message.getRepeatedField(field, element % count);
        }
        return field.hasPresence() && !message.hasField(field) ? null : message.getField(field);
    }

    MethodDescriptor method() {
        return method;
    }

    String caller() {
        return caller;
    }

    Collection<Value> ownValues() {
        return own.values();
    }

    Collection<Value> inheritedValues() {
        return inherited.values();
    }

    /** Whether the value is from this call, rather than inherited. */
    boolean owns(Value value) {
        return own.containsKey(value.path());
    }

    @Nullable
    Value value(FieldPath path) {
        return own.getOrDefault(path, inherited.get(path));
    }

    /** Whether the method has not tried this exchange yet, and no command is known to have used an id that it issued. */
    boolean isFreshFor(MethodDescriptor user) {
        return !isSpent && !usedBy.contains(user);
    }

    /** Receives a successful command that was built from this exchange. */
    void onFollowUp(Exchange command) {
        isSpent |= own.values().stream()
                .anyMatch(value -> value.isIssued() && command.requested.contains(value.content()));
    }

    void markUsedBy(MethodDescriptor user) {
        usedBy.add(user);
    }
}
