package io.dsfm.sample.matching.orderentry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The traders that count as connected to the asking gateway, with cancel-on-disconnect. After a takeover, their orders must be
 * cancelled even if the new process has no session for them.
 */
public final class WatchedTraders {

    static final int CODE = 3;

    private WatchedTraders() {}

    public static byte[] query() {
        return Encoder.message(CODE).toBytes();
    }

    /**
     * Returns their callers.
     *
     * @throws IllegalArgumentException if the bytes are not the answer to {@link #query}
     */
    public static List<String> decode(ByteBuffer answer) {
        Decoder in = new Decoder(answer);
        Decoder.require(in.code() == CODE, "code");
        List<String> callers = new ArrayList<>();
        while (in.hasMore()) {
            callers.add(in.text());
        }
        return callers;
    }

    static byte[] answer(Rows rows, String gatewayCaller) {
        long gateway = Leases.numberOf(rows, gatewayCaller);
        Encoder out = Encoder.message(CODE);
        Account.callers(rows).forEach(caller -> {
            Account account = Account.find(rows, caller);
            if (account != null && account.cancelsOnDisconnect && account.grant.gateway() == gateway) {
                out.text(caller);
            }
        });
        return out.toBytes();
    }
}
