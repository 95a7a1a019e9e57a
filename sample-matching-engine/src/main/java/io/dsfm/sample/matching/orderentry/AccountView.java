package io.dsfm.sample.matching.orderentry;

import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The answer to a trader's {@link #query}. Reports are numbered from 0, across resets of the FIX session.
 *
 * @param holderSinceNanos since when the same gateway directory has served the trader
 * @param resetMillis with {@code lastSequence}, the place of the last executed request in its FIX session, or 0
 * @param confirmedEnd the number of the first report that the trader has not confirmed
 * @param reportsEnd the number of its next report
 * @param reports by number, as {@link FixText}
 */
public record AccountView(
        long holderSinceNanos,
        boolean hasLoggedOn,
        long resetMillis,
        long lastSequence,
        long confirmedEnd,
        long reportsEnd,
        NavigableMap<Long, String> reports) {

    /** Asks for no reports. */
    public static final long NO_REPORTS = Long.MAX_VALUE;

    static final int CODE = 1;
    static final int MAX_REPORTS = 200;

    /** Asks for the caller's account, and for some of its unconfirmed reports from this number on. */
    public static byte[] query(long firstReport) {
        return Encoder.message(CODE).number(firstReport).toBytes();
    }

    byte[] encode() {
        Encoder out = Encoder.message(CODE).number(holderSinceNanos).flag(hasLoggedOn);
        out.number(resetMillis).number(lastSequence).number(confirmedEnd).number(reportsEnd);
        reports.forEach((number, report) -> out.number(number).text(report));
        return out.toBytes();
    }

    /**
     * Decodes the buffer's remaining bytes without changing its position.
     *
     * @throws IllegalArgumentException if the bytes are not such an answer
     */
    public static AccountView decode(ByteBuffer bytes) {
        Decoder in = new Decoder(bytes);
        Decoder.require(in.code() == CODE, "code");
        AccountView view = new AccountView(
                in.number(), in.flag(), in.number(), in.number(), in.number(), in.number(), new TreeMap<>());
        while (in.hasMore()) {
            view.reports.put(in.number(), in.text());
        }
        return view;
    }
}
