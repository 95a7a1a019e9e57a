package io.dsfm.ratis.stream;

import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.internal.EventCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Internal: rewrites valid records for the subscribers that do not get them as they are stored.
 *
 * <p>Threading: stateless.
 */
public final class ResultViews {

    private ResultViews() {}

    /**
     * Returns what some recipients may see of a record, or null if no event of these types is for any of them. No types
     * means all.
     */
    public static byte @Nullable [] forRecipients(byte[] record, Predicate<Recipient> isWanted, Set<Integer> types) {
        ByteBuffer in = ByteBuffer.wrap(record);
        in.position(countAt(in));
        int countAt = ResultCodec.REPLY_AT + Integer.BYTES;
        ByteBuffer out = null;
        int count = 0;
        for (int left = in.getInt(); left > 0; left--) {
            int tag = in.getInt();
            ByteBuffer body = nextBody(in);
            if (!types.isEmpty() && !types.contains(EventCodec.type(tag))) {
                continue;
            }
            List<Recipient> shown = EventCodec.recipientsOf(tag, body);
            shown.removeIf(isWanted.negate());
            if (EventCodec.isForEverybody(tag) || !shown.isEmpty()) {
                if (out == null) {
                    out = ByteBuffer.allocate(record.length).put(record, 0, ResultCodec.CLIENT_AT);
                    out.position(countAt + Integer.BYTES);
                }
                putFor(shown, tag, body, out);
                count++;
            }
        }
        return out == null ? null : sealed(out.putInt(countAt, count));
    }

    /** Copies an event without its other recipients, and without the flag that says whether the sender is one. */
    private static void putFor(List<Recipient> shown, int tag, ByteBuffer body, ByteBuffer out) {
        ByteBuffer payload = EventCodec.payload(tag, body);
        out.putInt(tag & ~EventCodec.HIDDEN_FROM_SENDER);
        if ((tag & EventCodec.RESTRICTED) == 0) {
            out.putInt(payload.remaining());
        } else {
            int recipientBytes = 0;
            for (Recipient each : shown) {
                recipientBytes += EventCodec.recipientBytes(each.caller());
            }
            out.putInt(Integer.BYTES + recipientBytes + payload.remaining()).putInt(recipientBytes);
            shown.forEach(each -> EventCodec.putRecipient(out, each.caller(), each.clientId()));
        }
        out.put(payload);
    }

    /** Passes the body and the tag of each event to the action; see {@link EventCodec}. */
    public static void forEachEvent(byte[] record, ObjIntConsumer<ByteBuffer> action) {
        ByteBuffer in = ByteBuffer.wrap(record);
        for (int left = in.position(countAt(in)).getInt(); left > 0; left--) {
            int tag = in.getInt();
            action.accept(nextBody(in), tag);
        }
    }

    /** Returns a record with all its events, but not their audiences, which a client of version 1.0 cannot decode. */
    public static byte[] withoutAudiences(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        int countAt = countAt(in);
        if (!hasAudience(in, countAt)) {
            return record;
        }
        ByteBuffer out = ByteBuffer.allocate(record.length).put(record, 0, countAt + Integer.BYTES);
        for (int left = in.position(countAt).getInt(); left > 0; left--) {
            int tag = in.getInt();
            ByteBuffer payload = EventCodec.payload(tag, nextBody(in));
            out.putInt(EventCodec.type(tag)).putInt(payload.remaining()).put(payload);
        }
        return sealed(out);
    }

    private static boolean hasAudience(ByteBuffer record, int countAt) {
        for (int at = countAt + Integer.BYTES;
                at < record.limit();
                at += 2 * Integer.BYTES + record.getInt(at + Integer.BYTES)) {
            if (record.getInt(at) > EventCodec.TYPE_MAX) {
                return true;
            }
        }
        return false;
    }

    private static int countAt(ByteBuffer record) {
        return ResultCodec.REPLY_AT + Integer.BYTES + record.getInt(ResultCodec.REPLY_AT);
    }

    private static ByteBuffer nextBody(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer body = in.slice(in.position(), length);
        in.position(in.position() + length);
        return body;
    }

    private static byte[] sealed(ByteBuffer out) {
        byte[] record = new byte[out.position()];
        out.get(0, record);
        ResultCodec.seal(record, record.length);
        return record;
    }
}
