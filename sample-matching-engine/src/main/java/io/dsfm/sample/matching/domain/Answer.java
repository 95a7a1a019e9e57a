package io.dsfm.sample.matching.domain;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The decoded answer to a query. */
public sealed interface Answer
        permits Answer.Depth,
                Answer.Order,
                Counters,
                Report,
                Answer.OpenOrders,
                Answer.Trader,
                Answer.Operators,
                Answer.Rejected {

    /** Stands for a number that only operators may see. */
    int WITHHELD = -1;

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

    /**
     * An order in a list of open orders.
     *
     * @param filledLots what it has traded so far, or {@link #UNKNOWN_LOTS}
     */
    record OpenOrder(Order order, long filledLots) {
        /** The filled and total quantity of an order that was accepted before version 4. */
        public static final long UNKNOWN_LOTS = -1;

        private static final int SIZE_BYTES = Order.SIZE_BYTES + Long.BYTES;

        /** The filled plus the remaining quantity, or {@link #UNKNOWN_LOTS}. */
        public long totalLots() {
            return filledLots == UNKNOWN_LOTS ? UNKNOWN_LOTS : filledLots + order.leftLots();
        }

        /** What the order is now. A stop-limit order is a limit order once it has been triggered. */
        public OrderType type() {
            if (order.stopPriceTicks() != NewOrder.NO_PRICE) {
                return order.priceTicks() == NewOrder.NO_PRICE ? OrderType.STOP : OrderType.STOP_LIMIT;
            }
            return OrderFlags.isPostOnly(order.flags()) ? OrderType.POST_ONLY : OrderType.LIMIT;
        }

        OpenOrder displayedPart() {
            return new OpenOrder(order.displayedPart(), filledLots);
        }
    }

    /**
     * A page of a trader's open orders, by symbol id and then order id.
     *
     * @param traderId 0 if the caller has never had an order
     * @param sequence the page reflects all results through this sequence, and its orders' events continue after it
     * @param hasMore whether there is a {@link #nextPage}
     * @param isDisplayedPart whether waiting orders and hidden quantities are left out, because the query was anonymous
     */
    record OpenOrders(long traderId, long sequence, List<OpenOrder> orders, boolean hasMore, boolean isDisplayedPart)
            implements Answer {
        private static final int HEADER_BYTES = 24;

        /** The query for the orders after this page, which must not be empty. */
        public Query.OpenOrders nextPage() {
            Order last = orders.get(orders.size() - 1).order();
            return new Query.OpenOrders(traderId, last.symbolId(), last.key().orderId());
        }

        @Override
        public byte[] encode() {
            ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + OpenOrder.SIZE_BYTES * orders.size())
                    .put(Query.OpenOrders.CODE)
                    .put((byte) (hasMore ? 1 : 0))
                    .put((byte) (isDisplayedPart ? 1 : 0))
                    .put((byte) 0)
                    .putInt(orders.size())
                    .putLong(traderId)
                    .putLong(sequence);
            for (OpenOrder open : orders) {
                bytes.put(open.order().encode()).putLong(open.filledLots());
            }
            return bytes.array();
        }

        private static OpenOrders decode(FieldReader fields) {
            int count = fields.requireAtLeast(HEADER_BYTES).intAt(4);
            fields.requireSize(HEADER_BYTES + (long) OpenOrder.SIZE_BYTES * count);
            List<OpenOrder> orders = new ArrayList<>();
            for (int at = HEADER_BYTES; orders.size() < count; at += OpenOrder.SIZE_BYTES) {
                Order order = Order.decode(fields.part(at, Order.SIZE_BYTES));
                orders.add(new OpenOrder(order, fields.longAt(at + Order.SIZE_BYTES)));
            }
            return new OpenOrders(
                    fields.longAt(8), fields.longAt(16), List.copyOf(orders), fields.code(1) == 1, fields.code(2) == 1);
        }
    }

    /** The trader id of a caller. */
    record Trader(long traderId) implements Answer {
        private static final int SIZE_BYTES = 16;

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[SIZE_BYTES];
            bytes[0] = Query.Trader.CODE;
            BigEndian.putLong(bytes, 8, traderId);
            return bytes;
        }

        private static Trader decode(FieldReader fields) {
            fields.requireSize(SIZE_BYTES);
            return new Trader(fields.longAt(8));
        }
    }

    /** The named operators, in ascending order. */
    record Operators(List<String> callers) implements Answer {
        private static final int HEADER_BYTES = 2;

        @Override
        public byte[] encode() {
            int namesBytes = callers.stream().mapToInt(CallerName::sizeBytes).sum();
            ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + namesBytes)
                    .put(Query.Operators.CODE)
                    .put((byte) callers.size());
            callers.forEach(caller -> CallerName.put(bytes, caller));
            return bytes.array();
        }

        private static Operators decode(FieldReader fields) {
            int count = fields.requireAtLeast(HEADER_BYTES).code(1);
            List<String> callers = new ArrayList<>();
            int at = HEADER_BYTES;
            while (callers.size() < count) {
                String caller = fields.callerAt(at);
                callers.add(caller);
                at += CallerName.sizeBytes(caller);
            }
            fields.requireSize(at);
            return new Operators(List.copyOf(callers));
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
            case Query.OpenOrders.CODE -> OpenOrders.decode(fields);
            case Query.Trader.CODE -> Trader.decode(fields);
            case Query.Operators.CODE -> Operators.decode(fields);
            default -> throw new IllegalArgumentException("the code of an answer is unknown: code=" + fields.code(0));
        };
    }
}
