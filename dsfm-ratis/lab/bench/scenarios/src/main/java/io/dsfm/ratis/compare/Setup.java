package io.dsfm.ratis.compare;

import io.dsfm.bench.counter.BusyCounter;
import io.dsfm.bench.ledger.TableLedger;

/** A group that is started for one turn. The workloads of a setup share it, and its warm-up. */
enum Setup {
    COUNTER(0, ""),
    MAJORITY(0, "arbiter: {policy: majority}"),
    TLS(0, ""),
    LEDGER(1_000_000, ""),
    /** The state is small, so that the shadow's time goes into comparing and not into restoring. */
    SHADOW(10_000, "deploy: on"),
    /** Has no group: the demo starts its own. */
    DEMO(0, ""),
    /** Has no group: the engine runs in JMH. */
    ENGINE(0, "");

    /** The ledger's accounts; 0 for the counter. */
    final int accounts;

    private final String moreSettings;

    Setup(int accounts, String moreSettings) {
        this.accounts = accounts;
        this.moreSettings = moreSettings;
    }

    String jar() {
        return accounts == 0 ? "counter.jar" : "ledger-1.jar";
    }

    /** Its lines in a node's configuration. */
    String settings() {
        String application = accounts == 0 ? BusyCounter.APPLICATION : TableLedger.APPLICATION;
        String variant = accounts == 0 ? BusyCounter.VARIANT : "heap";
        return "application: " + application + "\nvariants: [" + variant + "]\n" + moreSettings;
    }
}
