package io.dsfm.sample.matching.fix;

/** This process can no longer act as the gateway. It closes its port, and becomes a standby. */
final class LeaseLostException extends RuntimeException {

    private static final long serialVersionUID = 1;

    LeaseLostException(String why) {
        super(why);
    }
}
