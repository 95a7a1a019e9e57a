package io.dsfm.service.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.util.List;

/**
 * Encodes equal messages as equal bytes, with any version of Protobuf and of the message's type.
 *
 * <p>Canonical bytes are ordinary Protobuf: fields in the order of their numbers, with unknown fields among them, map
 * entries in the order of their keys, the shortest varints, and one NaN. The content of an {@code Any} is canonical
 * too if the outermost message's file declares or imports its type.
 *
 * <p>The library's bytes are usually canonical already, which one {@link WireScan} confirms.
 */
public final class Canonical {

    /** How many levels of messages a request may contain. A map entry is a level, and so is an Any's content. */
    public static final int REQUEST_DEPTH_MAX = 64;

    /** How many levels of messages a row, reply, event or timer may contain. The library parses 100. */
    public static final int DEPTH_MAX = 96;

    private Canonical() {}

    /**
     * Returns the canonical bytes, without the unknown fields that contradict the message's type.
     *
     * @throws Rejection if the message is nested too deeply to be parsed again
     * @throws IllegalArgumentException if it lacks a required field
     */
    public static byte[] encode(Message message) {
        try {
            return encode(Layout.of(message), libraryBytes(message));
        } catch (MalformedException e) {
            String problem = "cannot encode " + nameOf(message) + ": " + e.getMessage();
            if (e.isTooDeep()) {
                throw new Rejection(Code.RESOURCE_EXHAUSTED, problem);
            }
            throw new IllegalArgumentException(problem, e);
        }
    }

    private static byte[] encode(Layout layout, byte[] bytes) throws MalformedException {
        try {
            return Rewriter.canonical(layout, bytes, Origin.LIBRARY, 0);
        } catch (MalformedException e) {
            if (e.isTooDeep()) {
                throw e;
            }
            return Rewriter.canonical(layout, Pruner.encoded(layout, bytes), Origin.LIBRARY, 0);
        }
    }

    /**
     * Parses a row or timer that any version has stored. A value that was unknown to that version, and is not valid for
     * the type that its number has now, is left out.
     *
     * @throws InvalidProtocolBufferException if the bytes are no message of the prototype's type even so
     */
    @SuppressWarnings("unchecked") // a message's parser returns the message's class
    public static <M extends Message> M parseStored(M prototype, byte[] bytes) throws InvalidProtocolBufferException {
        Parser<M> parser = (Parser<M>) prototype.getParserForType();
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            try {
                return parser.parseFrom(Pruner.stored(Layout.of(prototype), bytes));
            } catch (MalformedException beyondRepair) {
                throw e;
            }
        }
    }

    /**
     * Parses a request. Its maps iterate in the order of their keys. The library sees only validated, canonical bytes,
     * so neither the result nor a rejection's text depends on its version.
     *
     * @throws Rejection if the bytes are not a valid message of the prototype's type
     */
    @SuppressWarnings("unchecked") // a message's parser returns the message's class
    public static <M extends Message> M parseRequest(M prototype, byte[] bytes) {
        try {
            return (M) prototype.getParserForType().parseFrom(request(prototype, bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new Rejection(Code.INVALID_ARGUMENT, "malformed " + nameOf(prototype));
        }
    }

    /**
     * Validates a request without parsing it, and returns its canonical bytes.
     *
     * @throws Rejection if the bytes are not a valid message of the prototype's type
     */
    public static byte[] request(Message prototype, byte[] bytes) {
        try {
            return Rewriter.canonical(Layout.of(prototype), bytes, Origin.CLIENT, 0);
        } catch (MalformedException e) {
            throw new Rejection(Code.INVALID_ARGUMENT, "malformed " + nameOf(prototype) + ": " + e.getMessage());
        }
    }

    private static byte[] libraryBytes(Message message) throws MalformedException {
        try {
            return message.toByteArray();
        } catch (StackOverflowError e) {
            // Stack sizes differ between nodes. Those that do not overflow must give the same answer.
            if (isDeeperThan(message, DEPTH_MAX)) {
                throw MalformedException.tooDeep(DEPTH_MAX);
            }
            throw e;
        }
    }

    private static boolean isDeeperThan(Object value, int levels) {
        if (value instanceof Message message) {
            return levels < 0
                    || message.getAllFields().values().stream().anyMatch(field -> isDeeperThan(field, levels - 1));
        }
        return value instanceof List<?> list && list.stream().anyMatch(element -> isDeeperThan(element, levels));
    }

    private static String nameOf(Message message) {
        return message.getDescriptorForType().getFullName();
    }
}
