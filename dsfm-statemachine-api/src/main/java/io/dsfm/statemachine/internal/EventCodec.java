package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the audience of an event, in outputs and in the result stream. The encoding is big-endian:
 *
 * <pre>
 * event      int tag, int length, body
 * tag        the type in the low 16 bits, and the flags of this class; none for an event without an audience
 * body       the payload; with RESTRICTED, it follows an int size and that many bytes of recipients
 * recipient  int count, that many UTF-16 chars of the caller; or int 0, long client id
 * </pre>
 *
 * <p>Names are in UTF-16 because that needs no allocation, and keeps names with unpaired surrogates distinct.
 *
 * <p>Threading: stateless.
 */
public final class EventCodec {

    /** The highest event type. A higher tag has an audience. */
    public static final int TYPE_MAX = 65_535;

    /** The event is for everybody. */
    public static final int EVERYBODY = 1 << 30;

    /** The event is for the listed recipients, of which there may be none. */
    public static final int RESTRICTED = 1 << 29;

    /** The sender of the input is not among the recipients, so its result omits the event. */
    public static final int HIDDEN_FROM_SENDER = 1 << 28;

    private EventCodec() {}

    /** Returns the application's event type. It is out of range if the tag is invalid. */
    public static int type(int tag) {
        return tag & ~((tag & RESTRICTED) == 0 ? EVERYBODY : RESTRICTED | HIDDEN_FROM_SENDER);
    }

    /** Whether the sender of the input gets the event in its result. */
    public static boolean isShownToSender(int tag) {
        return (tag & HIDDEN_FROM_SENDER) == 0;
    }

    /** Returns the encoded size of a recipient with this name. */
    public static int recipientBytes(String caller) {
        return Integer.BYTES + (caller.isEmpty() ? Long.BYTES : Character.BYTES * caller.length());
    }

    /** Appends a recipient. */
    public static void putRecipient(ByteBuffer out, String caller, long clientId) {
        out.putInt(caller.length());
        for (int i = 0; i < caller.length(); i++) {
            out.putChar(caller.charAt(i));
        }
        if (caller.isEmpty()) {
            out.putLong(clientId);
        }
    }

    /** Returns the payload of an event's body, without copying it. */
    public static ByteBuffer payload(int tag, ByteBuffer body) {
        if ((tag & RESTRICTED) == 0) {
            return body;
        }
        int skipped = Integer.BYTES + recipients(body).remaining();
        return body.slice(body.position() + skipped, body.remaining() - skipped);
    }

    /** Returns the audience of an event, or null if it has none. */
    public static Audience audience(int tag, ByteBuffer body) {
        if ((tag & RESTRICTED) == 0) {
            return (tag & EVERYBODY) == 0 ? null : Audience.EVERYBODY;
        }
        return Audience.of(recipientsOf(tag, body));
    }

    /** Whether an event is for everybody. */
    public static boolean isForEverybody(int tag) {
        return (tag & (RESTRICTED | EVERYBODY)) == EVERYBODY;
    }

    /** Returns a new list of the recipients that an event names. */
    public static List<Recipient> recipientsOf(int tag, ByteBuffer body) {
        List<Recipient> recipients = new ArrayList<>();
        if ((tag & RESTRICTED) != 0) {
            for (ByteBuffer in = recipients(body); in.hasRemaining(); ) {
                recipients.add(nextRecipient(in));
            }
        }
        return recipients;
    }

    private static ByteBuffer recipients(ByteBuffer body) {
        ByteBuffer in = body.duplicate();
        return take(in, in.getInt());
    }

    private static Recipient nextRecipient(ByteBuffer in) {
        long chars = in.getInt();
        return chars == 0
                ? new Recipient("", in.getLong())
                : Recipient.named(
                        take(in, Character.BYTES * chars).asCharBuffer().toString());
    }

    private static ByteBuffer take(ByteBuffer in, long length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        ByteBuffer taken = in.slice(in.position(), (int) length);
        in.position(in.position() + (int) length);
        return taken;
    }
}
