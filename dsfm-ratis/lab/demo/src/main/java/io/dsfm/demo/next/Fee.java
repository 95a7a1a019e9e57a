package io.dsfm.demo.next;

import java.nio.ByteBuffer;

/**
 * The event that follows each trade, with both clients' balances after the fee.
 *
 * <pre>
 * 16 FEE   32 bytes   0..7 maker's clientId | 8..15 its balance | 16..23 taker's clientId | 24..31 its balance
 * </pre>
 */
record Fee(long maker, long makerBalance, long taker, long takerBalance) {

    static final int TYPE = 16;
    /** The fee that the incoming order's client pays per trade. */
    static final long TAKER_PAYS = 3;
    /** The rebate that the resting order's client receives per trade. */
    static final long MAKER_GETS = 1;

    private static final int SIZE_BYTES = 32;

    byte[] encode() {
        return ByteBuffer.allocate(SIZE_BYTES)
                .putLong(maker)
                .putLong(makerBalance)
                .putLong(taker)
                .putLong(takerBalance)
                .array();
    }

    static Fee decode(ByteBuffer bytes) {
        if (bytes.remaining() != SIZE_BYTES) {
            throw new IllegalArgumentException("not a fee: bytes=" + bytes.remaining());
        }
        ByteBuffer fields = bytes.duplicate();
        return new Fee(fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong());
    }

    @Override
    public String toString() {
        return "fee maker=" + maker + " balance=" + makerBalance + " taker=" + taker + " balance=" + takerBalance;
    }
}
