package io.dsfm.demo;

/** A demo without a drill. */
final class DefaultRun extends Scenario {

    private final boolean staysUp;

    DefaultRun(boolean staysUp) {
        this.staysUp = staysUp;
    }

    @Override
    boolean staysUp() {
        return staysUp;
    }
}
