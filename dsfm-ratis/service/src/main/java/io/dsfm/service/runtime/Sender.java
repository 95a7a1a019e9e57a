package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.Canonical;
import io.dsfm.statemachine.Digest64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Checks the calls that a handler sends, and adds them to the {@link Outbox}. */
final class Sender {

    private static final Pattern METHOD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,511}");

    private final Definition definition;
    private final Founding founding;
    private final Outbox outbox;
    private final Effects effects;
    /** The response type of each rpc that has been called. */
    private final Map<String, String> responseTypes = new HashMap<>();

    Sender(Definition definition, Founding founding, Outbox outbox, Effects effects) {
        this.definition = definition;
        this.founding = founding;
        this.outbox = outbox;
        this.effects = effects;
    }

    /** Calls a method of this service, in the group that owns the request. */
    void sendToOwner(String method, Message request, long nowNanos, boolean isBounded) {
        String type = typeOf(request);
        Handler handler = definition.handlers().rpc(Objects.requireNonNull(method, "the method is null"));
        if (handler == null) {
            throw new IllegalArgumentException("unknown method: name='" + method + "', accepted: "
                    + definition.schema().methodNames());
        }
        requireType("the request", method, type, typeOf(handler.request()));
        ReplyHandler replyHandler = definition.handlers().replies().get(type);
        if (replyHandler != null) {
            String declared = responseTypes.computeIfAbsent(method, this::responseTypeOf);
            requireType("the Outcome of the @OnReply handler", method, typeOf(replyHandler.response()), declared);
        }
        byte[] bytes = encode(method, request);
        String owner = founding.ownerOf(handler, bytes);
        add(owner.isEmpty() ? founding.name() : owner, type, method, bytes, nowNanos, isBounded);
    }

    /** Calls a method of any group. */
    void send(String group, String method, Message request, long nowNanos, boolean isBounded) {
        PairTable.requireValidName(Objects.requireNonNull(group, "the group is null"));
        if (!METHOD.matcher(Objects.requireNonNull(method, "the method is null"))
                .matches()) {
            throw new IllegalArgumentException(
                    "invalid method: name='" + method + "', accepted: the name of an rpc, such as Credit");
        }
        add(group, typeOf(request), method, encode(method, request), nowNanos, isBounded);
    }

    private void add(String peer, String type, String method, byte[] request, long nowNanos, boolean isBounded) {
        PairState pair = outbox.pairFor(peer, nowNanos);
        if (isBounded) {
            outbox.requireRoom(pair, request.length);
        }
        long address = Digest64.append(peer.hashCode(), method.hashCode());
        effects.sent(Digest64.append(address, request, 0, request.length));
        outbox.add(pair, type, method, request, nowNanos);
    }

    private String responseTypeOf(String method) {
        return definition.schema().requireMethod(method).getOutputType().getFullName();
    }

    private static byte[] encode(String method, Message request) {
        byte[] bytes = Canonical.encode(request);
        if (bytes.length > Outbox.MESSAGE_BYTES_MAX) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "the request is too large for a call to a group: method=" + method + ", bytes=" + bytes.length
                            + ", accepted: up to " + Outbox.MESSAGE_BYTES_MAX);
        }
        return bytes;
    }

    private static void requireType(String what, String method, String actual, String declared) {
        if (!actual.equals(declared)) {
            throw new IllegalArgumentException(
                    what + " has the wrong type: method=" + method + ", type=" + actual + ", accepted: " + declared);
        }
    }

    private static String typeOf(Message message) {
        Descriptor type = Objects.requireNonNull(message, "the request is null").getDescriptorForType();
        return type.getFullName();
    }
}
