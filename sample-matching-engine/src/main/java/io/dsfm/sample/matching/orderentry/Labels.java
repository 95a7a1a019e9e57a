package io.dsfm.sample.matching.orderentry;

import java.util.stream.Stream;

/** The fields that every report about an order repeats, as the trader wrote them. One that it left out is empty. */
public record Labels(String symbol, String side, String account, String timeInForce) {

    public Labels {
        Stream.of(symbol, side, account, timeInForce).forEach(FixText::requireValue);
    }

    void write(Encoder out) {
        out.text(symbol).text(side).text(account).text(timeInForce);
    }

    static Labels read(Decoder in) {
        return new Labels(in.text(), in.text(), in.text(), in.text());
    }
}
