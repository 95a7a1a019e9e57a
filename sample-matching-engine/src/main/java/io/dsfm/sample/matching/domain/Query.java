package io.dsfm.sample.matching.domain;

import java.nio.ByteBuffer;

/** A read-only query. Its fields are validated only when the engine decodes it. */
public sealed interface Query {

    /** Requests the best price levels of a book, 1 to {@link Limits#MAX_DEPTH_LEVELS} per side. */
    record Depth(int symbolId, int levels) implements Query {
        /** Requests the whole book, which a reader of the feed starts from. */
        public static final int ALL_LEVELS = Integer.MAX_VALUE;

        static final byte CODE = 1;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[12];
            bytes[0] = CODE;
            BigEndian.putInt(bytes, 4, symbolId);
            BigEndian.putInt(bytes, 8, levels);
            return bytes;
        }
    }

    /** Looks up an open order. */
    record Order(OrderKey key) implements Query {
        static final byte CODE = 2;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[24];
            bytes[0] = CODE;
            BigEndian.putLong(bytes, 8, key.clientId());
            BigEndian.putLong(bytes, 16, key.orderId());
            return bytes;
        }
    }

    /** Requests the engine's counters. */
    record Counts() implements Query {
        static final byte CODE = 3;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            return new byte[] {CODE};
        }
    }

    record Report(int symbolId) implements Query {
        static final byte CODE = 4;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[8];
            bytes[0] = CODE;
            BigEndian.putInt(bytes, 4, symbolId);
            return bytes;
        }
    }

    /**
     * Requests a page of a trader's open orders, which are listed by symbol id and then order id.
     *
     * @param traderId the trader, or {@link #OWN}
     * @param afterSymbolId with {@code afterOrderId}, the last order of the previous page; both are 0 for the first
     */
    record OpenOrders(long traderId, int afterSymbolId, long afterOrderId) implements Query {
        /** Stands for the authenticated caller's own trader id. */
        public static final long OWN = 0;

        static final byte CODE = 5;

        /** Requests the first page of the caller's own orders. */
        public OpenOrders() {
            this(OWN, 0, 0);
        }

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            byte[] bytes = new byte[24];
            bytes[0] = CODE;
            BigEndian.putInt(bytes, 4, afterSymbolId);
            BigEndian.putLong(bytes, 8, traderId);
            BigEndian.putLong(bytes, 16, afterOrderId);
            return bytes;
        }
    }

    /** An operator's request for the trader id of a caller. */
    record Trader(String caller) implements Query {
        static final byte CODE = 6;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            return CallerName.message(CODE, caller);
        }
    }

    /** An operator's request for the named operators. */
    record Operators() implements Query {
        static final byte CODE = 7;

        @Override
        public byte queryCode() {
            return CODE;
        }

        @Override
        public byte[] encode() {
            return new byte[] {CODE};
        }
    }

    /** A malformed query: its code (0 if unknown) and the reason for rejecting it. */
    record Garbled(byte queryCode, RejectCode code) implements Query {
        @Override
        public byte[] encode() {
            throw new UnsupportedOperationException("a malformed query cannot be encoded: code=" + code);
        }
    }

    /** Encodes the query in the layout of the specification. */
    byte[] encode();

    /** The query's wire code; 0 if unknown. */
    byte queryCode();

    /** Like {@link #decode(ByteBuffer, int)}, for a variant that implements only the queries of versions 2 and 3. */
    static Query decode(ByteBuffer query) {
        return decode(query, Venue.AUDIENCES_VERSION);
    }

    /**
     * Decodes the buffer's remaining bytes, which may be arbitrary, without changing its position.
     *
     * @param version the active version, to which later queries are unknown
     */
    static Query decode(ByteBuffer query, int version) {
        int length = query.remaining();
        if (length == 0) {
            return new Garbled((byte) 0, RejectCode.EMPTY);
        }
        int start = query.position();
        byte code = query.get(start);
        if (code >= OpenOrders.CODE && version < Venue.OPERATORS_VERSION) {
            return new Garbled((byte) 0, RejectCode.UNKNOWN_CODE);
        }
        return switch (code) {
            case Depth.CODE -> length == 12 ? depth(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Order.CODE -> length == 24 ? order(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Counts.CODE -> length == 1 ? new Counts() : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Report.CODE -> length == 8 ? report(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case OpenOrders.CODE ->
                length == 24 ? openOrders(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Trader.CODE ->
                CallerName.isMessage(query) ? trader(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Operators.CODE -> length == 1 ? new Operators() : new Garbled(code, RejectCode.WRONG_LENGTH);
            default -> new Garbled((byte) 0, RejectCode.UNKNOWN_CODE);
        };
    }

    private static Query depth(ByteBuffer query, int start) {
        int levels = query.getInt(start + 8);
        if ((query.getInt(start) & 0x00ff_ffff) != 0) {
            return new Garbled(Depth.CODE, RejectCode.NOT_ZERO);
        }
        if (levels < 1 || (levels > Limits.MAX_DEPTH_LEVELS && levels != Depth.ALL_LEVELS)) {
            return new Garbled(Depth.CODE, RejectCode.INVALID_LEVELS);
        }
        return new Depth(query.getInt(start + 4), levels);
    }

    private static Query order(ByteBuffer query, int start) {
        if ((query.getLong(start) & 0x00ff_ffff_ffff_ffffL) != 0) {
            return new Garbled(Order.CODE, RejectCode.NOT_ZERO);
        }
        return new Order(new OrderKey(query.getLong(start + 8), query.getLong(start + 16)));
    }

    private static Query report(ByteBuffer query, int start) {
        boolean isZero = (query.getInt(start) & 0x00ff_ffff) == 0;
        return isZero ? new Report(query.getInt(start + 4)) : new Garbled(Report.CODE, RejectCode.NOT_ZERO);
    }

    private static Query openOrders(ByteBuffer query, int start) {
        if ((query.getInt(start) & 0x00ff_ffff) != 0) {
            return new Garbled(OpenOrders.CODE, RejectCode.NOT_ZERO);
        }
        return new OpenOrders(query.getLong(start + 8), query.getInt(start + 4), query.getLong(start + 16));
    }

    private static Query trader(ByteBuffer query, int start) {
        String caller = CallerName.get(query, start + 1);
        return CallerName.isValid(caller) ? new Trader(caller) : new Garbled(Trader.CODE, RejectCode.INVALID_NAME);
    }
}
