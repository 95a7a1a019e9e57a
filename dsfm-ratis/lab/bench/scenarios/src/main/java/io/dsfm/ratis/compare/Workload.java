package io.dsfm.ratis.compare;

import java.util.Locale;

/** The workloads, in the order in which those of one setup run. */
enum Workload {
    /** First, so that it follows the same warm-up as {@link #MAJORITY}. */
    SINGLE(Setup.COUNTER),
    COUNTER(Setup.COUNTER),
    HANDLER(Setup.COUNTER),
    SLOW_HANDLER(Setup.COUNTER),
    IDLE(Setup.COUNTER),
    MAJORITY(Setup.MAJORITY),
    TLS(Setup.TLS),
    LEDGER(Setup.LEDGER),
    AFTER_BURST(Setup.LEDGER),
    SNAPSHOT(Setup.LEDGER),
    SHADOW(Setup.SHADOW),
    DEMO(Setup.DEMO),
    ENGINE(Setup.ENGINE);

    final Setup setup;

    Workload(Setup setup) {
        this.setup = setup;
    }

    /** Its name on the command line and in the results. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
