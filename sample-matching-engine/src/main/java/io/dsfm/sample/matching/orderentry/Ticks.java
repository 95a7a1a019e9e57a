package io.dsfm.sample.matching.orderentry;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The price of one tick of each symbol. The books know only ticks, so the price must stay the same while a symbol has orders.
 * The first order in an empty book sets it.
 */
public final class Ticks {

    static final int CODE = 2;

    private static final String ROW = "tick/";

    private final Rows rows;
    private final Books books;

    Ticks(Rows rows, Books books) {
        this.rows = rows;
        this.books = books;
    }

    /** Asks for the ticks of the symbols that have orders. */
    public static byte[] query() {
        return Encoder.message(CODE).toBytes();
    }

    /**
     * Returns the ticks by symbol id.
     *
     * @throws IllegalArgumentException if the bytes are not the answer to {@link #query}
     */
    public static Map<Integer, BigDecimal> decode(ByteBuffer answer) {
        Decoder in = new Decoder(answer);
        Decoder.require(in.code() == CODE, "code");
        Map<Integer, BigDecimal> ticks = new TreeMap<>();
        while (in.hasMore()) {
            ticks.put((int) in.number(), in.decimal());
        }
        return ticks;
    }

    byte[] answer() {
        Encoder out = Encoder.message(CODE);
        rows.keysAfter(ROW)
                .map(Integer::valueOf)
                .filter(books::hasOrders)
                .forEach(id -> out.number(id).decimal(requireNonNull(tickOf(id))));
        return out.toBytes();
    }

    /** Sets the instrument's tick, unless its book has orders with another one. */
    boolean trySet(Instrument instrument) {
        BigDecimal tick = tickOf(instrument.id());
        if (tick != null && tick.compareTo(instrument.tickSize()) == 0) {
            return true;
        }
        if (tick != null && books.hasOrders(instrument.id())) {
            return false;
        }
        if (books.hasSymbol(instrument.id())) {
            rows.put(ROW + instrument.id(), new Encoder().decimal(instrument.tickSize()));
        }
        return true;
    }

    private @Nullable BigDecimal tickOf(int symbolId) {
        Decoder row = rows.get(ROW + symbolId);
        return row == null ? null : row.decimal();
    }
}
