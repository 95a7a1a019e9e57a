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

    /** Decodes the buffer's remaining bytes, which may be arbitrary, without changing its position. */
    static Query decode(ByteBuffer query) {
        int length = query.remaining();
        if (length == 0) {
            return new Garbled((byte) 0, RejectCode.EMPTY);
        }
        int start = query.position();
        byte code = query.get(start);
        return switch (code) {
            case Depth.CODE -> length == 12 ? depth(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Order.CODE -> length == 24 ? order(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Counts.CODE -> length == 1 ? new Counts() : new Garbled(code, RejectCode.WRONG_LENGTH);
            case Report.CODE -> length == 8 ? report(query, start) : new Garbled(code, RejectCode.WRONG_LENGTH);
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
}
