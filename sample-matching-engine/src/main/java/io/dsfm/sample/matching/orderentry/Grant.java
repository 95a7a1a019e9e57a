package io.dsfm.sample.matching.orderentry;

/**
 * Shows that an input comes from the process that holds a gateway's lease.
 *
 * @param gateway the number that the group gave to the gateway's caller
 * @param token the random number of the process's claim, never 0
 */
public record Grant(long gateway, long token) {

    static final Grant NONE = new Grant(0, 0);

    Encoder write(Encoder out) {
        return out.number(gateway).number(token);
    }

    static Grant read(Decoder in) {
        return new Grant(in.number(), in.number());
    }
}
