package io.dsfm.ratis.ledger;

import java.io.IOException;

/** The three servers of a system. A checkpoint is what lets a server drop old log: in DSFM, that is a snapshot. */
interface Servers {

    /** Makes one server after the other take a checkpoint, and waits for them. */
    void checkpoint() throws IOException, InterruptedException;

    /** Returns how many checkpoints the servers have logged as complete, requested or not. */
    long checkpoints() throws IOException, InterruptedException;

    /** Whether the servers need a long warm-up. */
    boolean hasJitCompiler();
}
