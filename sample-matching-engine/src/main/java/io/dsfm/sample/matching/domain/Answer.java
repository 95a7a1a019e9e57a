package io.dsfm.sample.matching.domain;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The decoded answer to a query. */
public sealed interface Answer permits Answer.Depth, Answer.Order, Counters, Report, Answer.Rejected {

    /** A price level: its displayed quantity and its number of orders. */
    record Level(long priceTicks, long lots, long orders) {
        static final int SIZE_BYTES = 24;

        void put(byte[] bytes, int offset) {
            BigEndian.putLong(bytes, offset, priceTicks);
            BigEndian.putLong(bytes, offset + 8, lots);
            BigEndian.putLong(bytes, offset + 16, orders);
        }
    }

    /**
     * The best levels of both sides, best first.
     *
     * @param sequence the levels reflect all results through this sequence, and the feed continues after it
     */
    record Depth(int symbolId, List<Level> bids, List<Level> asks, long sequence) implements Answer {
        /** The sequence of an answer unless the query asked for {@link Query.Depth#ALL_LEVELS}. */
        public static final long NO_SEQUENCE = -1;

        private static final int HEADER_BYTES = 16;

        public Depth(int symbolId, List<Level> bids, List<Level> asks) {
            this(symbolId, bids, asks, NO_SEQUENCE);
        }

        @Override
        public byte[] encode() {
            int levelsEnd = HEADER_BYTES + Level.SIZE_BYTES * (bids.size() + asks.size());
            byte[] bytes = new byte[levelsEnd + (sequence == NO_SEQUENCE ? 0 : Long.BYTES)];
            bytes[0] = Query.Depth.CODE;
            BigEndian.putInt(bytes, 4, symbolId);
            BigEndian.putInt(bytes, 8, bids.size());
            BigEndian.putInt(bytes, 12, asks.size());
            put(bytes, HEADER_BYTES, bids);
            put(bytes, HEADER_BYTES + Level.SIZE_BYTES * bids.size(), asks);
            if (sequence != NO_SEQUENCE) {
                bytes[1] = 1;
                BigEndian.putLong(bytes, levelsEnd, sequence);
            }
            return bytes;
        }

        private static void put(byte[] bytes, int offset, List<Level> levels) {
            for (int i = 0; i < levels.size(); i++) {
                levels.get(i).put(bytes, offset + Level.SIZE_BYTES * i);
            }
        }

        private static Depth decode(FieldReader fields) {
            int bids = fields.intAt(8);
            int asks = fields.intAt(12);
            boolean hasSequence = fields.code(1) == 1;
            long levelsEnd = HEADER_BYTES + (long) Level.SIZE_BYTES * ((long) bids + asks);
            if (bids < 0 || asks < 0) {
                throw new IllegalArgumentException("a level count is negative: bids=" + bids + ", asks=" + asks);
            }
            fields.requireSize(levelsEnd + (hasSequence ? Long.BYTES : 0));
            return new Depth(
                    fields.intAt(4),
                    levels(fields, HEADER_BYTES, bids),
                    levels(fields, HEADER_BYTES + Level.SIZE_BYTES * bids, asks),
                    hasSequence ? fields.longAt((int) levelsEnd) : NO_SEQUENCE);
        }

        private static List<Level> levels(FieldReader fields, int offset, int count) {
            List<Level> levels = new ArrayList<>();
            for (int at = offset; at < offset + Level.SIZE_BYTES * count; at += Level.SIZE_BYTES) {
                levels.add(new Level(fields.longAt(at), fields.longAt(at + 8), fields.longAt(at + 16)));
            }
            return List.copyOf(levels);
        }
    }

    /**
     * An open order: a resting order or a waiting stop order.
     *
     * @param priceTicks the limit price; 0 for a stop market order
     * @param leftLots the remaining quantity
     * @param shownLots the displayed quantity; 0 for a waiting stop order
     * @param stopPriceTicks the stop price; 0 for a resting order
     * @param displayLots the peak size of an iceberg order; otherwise 0
     * @param deadlineNanos the expiry time, or 0
     * @param flags see {@link OrderFlags}
     */
    record Order(
            OrderKey key,
            int symbolId,
            Side side,
            long priceTicks,
            long leftLots,
            long shownLots,
            long stopPriceTicks,
            long displayLots,
            long deadlineNanos,
            int flags)
            implements Answer {
        private static final int SIZE_BYTES = 72;

        /** The order as the book shows it: an iceberg order looks like a plain order for its displayed quantity. */
        Order displayedPart() {
            return new Order(
                    key,
                    symbolId,
                    side,
                    priceTicks,
                    shownLots,
                    shownLots,
                    stopPriceTicks,
                    NewOrder.DISPLAY_ALL,
                    deadlineNanos,
                    flags);
        }

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[SIZE_BYTES];
            bytes[0] = Query.Order.CODE;
            bytes[1] = side.code();
            bytes[2] = (byte) flags;
            BigEndian.putInt(bytes, 4, symbolId);
            BigEndian.putLong(bytes, 8, key.clientId());
            BigEndian.putLong(bytes, 16, key.orderId());
            BigEndian.putLong(bytes, 24, priceTicks);
            BigEndian.putLong(bytes, 32, leftLots);
            BigEndian.putLong(bytes, 40, shownLots);
            BigEndian.putLong(bytes, 48, stopPriceTicks);
            BigEndian.putLong(bytes, 56, displayLots);
            BigEndian.putLong(bytes, 64, deadlineNanos);
            return bytes;
        }

        private static Order decode(FieldReader fields) {
            fields.requireSize(SIZE_BYTES);
            return new Order(
                    fields.keyAt(8),
                    fields.intAt(4),
                    fields.known(Side.ofCode(fields.code(1)), fields.code(1)),
                    fields.longAt(24),
                    fields.longAt(32),
                    fields.longAt(40),
                    fields.longAt(48),
                    fields.longAt(56),
                    fields.longAt(64),
                    fields.code(2));
        }
    }

    /** A rejected query. {@code queryCode} is 0 if the query type is unknown. */
    record Rejected(byte queryCode, RejectCode code) implements Answer {
        private static final int SIZE_BYTES = 8;

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[SIZE_BYTES];
            bytes[1] = queryCode;
            BigEndian.putShort(bytes, 2, code.code());
            return bytes;
        }

        private static Rejected decode(FieldReader fields) {
            fields.requireSize(SIZE_BYTES);
            int code = fields.shortAt(2);
            return new Rejected((byte) fields.code(1), fields.known(RejectCode.ofCode(code), code));
        }
    }

    /** Encodes the answer in the layout of the specification. */
    byte[] encode();

    /**
     * Decodes the buffer's remaining bytes without changing its position.
     *
     * @throws IllegalArgumentException if the bytes are not an answer
     */
    static Answer decode(ByteBuffer answer) {
        FieldReader fields = new FieldReader("answer", answer);
        return switch (fields.code(0)) {
            case 0 -> Rejected.decode(fields);
            case Query.Depth.CODE -> Depth.decode(fields.requireAtLeast(Depth.HEADER_BYTES));
            case Query.Order.CODE -> Order.decode(fields);
            case Query.Counts.CODE -> Counters.decode(fields);
            case Query.Report.CODE -> Report.decode(fields);
            default -> throw new IllegalArgumentException("the code of an answer is unknown: code=" + fields.code(0));
        };
    }
}
