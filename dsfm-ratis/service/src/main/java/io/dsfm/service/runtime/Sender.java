package io.dsfm.service.runtime;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.SentCall;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the calls that a handler sends, and adds them to the {@link Outbox}. */
final class Sender {

    private record Request(String method, ByteBuffer bytes) {}

    private static final Pattern METHOD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,511}");

    private final Definition definition;
    private final Founding founding;
    private final Outbox outbox;
    private final Effects effects;
    /** The response type of each rpc that has been called. */
    private final Map<String, String> responseTypes = new HashMap<>();

    /** Where this transaction has sent the requests whose handler could not tell the outcomes of two groups apart. */
    private final Map<Request, String> receivers = new HashMap<>();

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
        byte[] bytes = encode(method, request);
        String owner = founding.ownerOf(handler, bytes);
        SentCall call = new SentCall(owner.isEmpty() ? founding.name() : owner, method, type, bytes);
        ReplyHandler replyHandler = replyHandlerOf(call, true);
        if (replyHandler != null) {
            String declared = responseTypes.computeIfAbsent(method, this::responseTypeOf);
            requireType("the Outcome of the @OnReply handler", method, typeOf(replyHandler.response()), declared);
        }
        add(call, replyHandler, nowNanos, isBounded);
    }

    /** Calls a method of any group. */
    void send(String group, String method, Message request, long nowNanos, boolean isBounded) {
        PairTable.requireValidName(Objects.requireNonNull(group, "the group is null"));
        if (!METHOD.matcher(Objects.requireNonNull(method, "the method is null"))
                .matches()) {
            throw new IllegalArgumentException(
                    "invalid method: name='" + method + "', accepted: the name of an rpc, such as Credit");
        }
        SentCall call = new SentCall(group, method, typeOf(request), encode(method, request));
        add(call, replyHandlerOf(call, founding.isOwn(group)), nowNanos, isBounded);
    }

    /** Returns null if the call's outcome is to be dropped, and throws if it is not clear which handler is meant. */
    private @Nullable ReplyHandler replyHandlerOf(SentCall call, boolean isOwn) {
        if (!effects.hasSent()) {
            receivers.clear();
        }
        ReplyHandlers handlers = definition.handlers().replies();
        ReplyHandler handler = handlers.find(call.type(), call.method(), call.group(), isOwn);
        if (handler == null) {
            handlers.requireNoneMeantFor(call.type(), call.method(), call.group());
        } else if (handler.target().basis() == ReplyHandler.Basis.IMPLIED_FOR_ANY_GROUP) {
            String receiver = isOwn ? ReplyHandler.OWN_GROUPS : call.group();
            String first = receivers.putIfAbsent(new Request(call.method(), ByteBuffer.wrap(call.request())), receiver);
            if (first != null && !first.equals(receiver)) {
                throw ReplyHandlers.ambiguous(handler, call.method(), call.group());
            }
        }
        return handler;
    }

    private void add(SentCall call, @Nullable ReplyHandler handler, long nowNanos, boolean isBounded) {
        PairState pair = outbox.pairFor(call.group(), nowNanos);
        if (isBounded) {
            outbox.requireRoom(pair, call.request().length);
        }
        effects.sent(call);
        outbox.add(pair, handler, call.method(), call.request(), nowNanos);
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
