package io.dsfm.service.wire;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import org.jspecify.annotations.Nullable;

/** The messages of {@code calls.proto} that carry a call and its outcome. That file describes their fields. */
@SuppressWarnings("ArrayRecordComponent") // The arrays are neither modified nor compared.
public final class CallMessages {

    private static final byte[] EMPTY = {};

    /** Timer ids are positive, and the background timer's is -1, so ids that start with the bits 10 are free. */
    private static final int FINGERPRINT_SHIFT = 2;

    private CallMessages() {}

    /** Returns the id of the timer whose cancellation publishes the fingerprint of an input's sent calls. */
    public static long timerIdOf(long fingerprint) {
        return Long.MIN_VALUE | fingerprint >>> FINGERPRINT_SHIFT;
    }

    /** Whether this is a result of {@link #timerIdOf}. */
    public static boolean isFingerprint(long timerId) {
        return timerId == timerIdOf(timerId << FINGERPRINT_SHIFT);
    }

    /** A call of a stream, or a greeting if the number is 0. */
    public record Item(long stream, long number, String method, byte[] request) {

        public static Item read(Fields in) {
            return new Item(in.fixed(1), in.number(2), in.string(3), in.bytes(4));
        }

        public byte[] encode() {
            return new FieldWriter()
                    .fixed(1, stream)
                    .number(2, number)
                    .string(3, method)
                    .bytes(4, request)
                    .toBytes();
        }
    }

    /** The message {@code Outcome}. The code is null if the call has succeeded. */
    public record EncodedOutcome(@Nullable Code code, String message, byte[] response) {

        public static EncodedOutcome ok(byte[] response) {
            return new EncodedOutcome(null, "", response);
        }

        public static EncodedOutcome rejected(Code code, String message) {
            return new EncodedOutcome(code, message, EMPTY);
        }

        /** Returns the outcome in this field of a message, or null if it is absent. */
        public static @Nullable EncodedOutcome readFrom(Fields parent, int number) {
            if (!parent.has(number)) {
                return null;
            }
            Fields in = parent.message(number);
            long code = in.number(1);
            return new EncodedOutcome(code == 0 ? null : Code.of((int) code), in.string(2), in.bytes(3));
        }

        public byte[] encode() {
            return new FieldWriter()
                    .number(1, code == null ? 0 : code.number())
                    .string(2, message)
                    .bytes(3, response)
                    .toBytes();
        }
    }

    /** The input {@code $Call}. */
    public record Call(
            String from,
            String to,
            long senderHistory,
            long receiverHistory,
            Item item,
            long settledThrough,
            String denial) {

        public static final String NAME = "$Call";

        public static Call read(Fields in) {
            return new Call(
                    in.string(1),
                    in.string(3),
                    in.fixed(4),
                    in.fixed(5),
                    Item.read(in.message(6)),
                    in.number(7),
                    in.string(8));
        }

        public byte[] encode() {
            return new FieldWriter()
                    .string(1, from)
                    .string(3, to)
                    .fixed(4, senderHistory)
                    .fixed(5, receiverHistory)
                    .element(6, item.encode())
                    .number(7, settledThrough)
                    .string(8, denial)
                    .toBytes();
        }
    }

    /** The answer to {@code $Call} and {@code $Reply}. */
    public record Receipt(
            Kind kind,
            long receiverHistory,
            long receivedThrough,
            @Nullable EncodedOutcome outcome,
            String detail,
            String method,
            long stream) {

        /** Starts the detail of the answer to a {@code $Reply} whose handler has failed. */
        public static final String UNRESOLVED = "unresolved: ";

        /** Creates a receipt that is about no particular outcome. */
        public Receipt(Kind kind, long receiverHistory, long receivedThrough, String detail) {
            this(kind, receiverHistory, receivedThrough, null, detail, "", 0);
        }

        /** Returns the outcome as a client would have got it, or null if there is none. */
        public @Nullable Reply asReply() {
            return outcome == null ? null : new Reply(method, outcome.response(), outcome.code(), outcome.message());
        }

        /** What has become of the input. */
        public enum Kind {
            DONE(0),
            RETRY(1),
            STOPPED(2),
            FORGOTTEN(3);

            private static final Kind[] ALL = values();

            private final int number;

            Kind(int number) {
                this.number = number;
            }

            private static Kind of(long number) {
                for (Kind kind : ALL) {
                    if (kind.number == number) {
                        return kind;
                    }
                }
                throw new Rejection(
                        Code.INVALID_ARGUMENT, "unknown kind of receipt: kind=" + number + ", accepted: 0 to 3");
            }
        }

        public static Receipt read(Fields in) {
            return new Receipt(
                    Kind.of(in.number(1)),
                    in.fixed(2),
                    in.number(3),
                    EncodedOutcome.readFrom(in, 4),
                    in.string(5),
                    in.string(6),
                    in.fixed(7));
        }

        public byte[] encode() {
            FieldWriter out = new FieldWriter()
                    .number(1, kind.number)
                    .fixed(2, receiverHistory)
                    .number(3, receivedThrough);
            if (outcome != null) {
                out.element(4, outcome.encode());
            }
            return out.string(5, detail).string(6, method).fixed(7, stream).toBytes();
        }
    }

    /** The input {@code $Reply}. */
    public record CallReply(String peer, long senderHistory, Item item, Receipt receipt) {

        public static final String NAME = "$Reply";

        public static CallReply read(Fields in) {
            return new CallReply(in.string(1), in.fixed(2), Item.read(in.message(3)), Receipt.read(in.message(4)));
        }

        public byte[] encode() {
            return new FieldWriter()
                    .string(1, peer)
                    .fixed(2, senderHistory)
                    .element(3, item.encode())
                    .element(4, receipt.encode())
                    .toBytes();
        }
    }
}
