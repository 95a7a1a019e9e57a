package io.dsfm.demo;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.thread.Processors;

/** A demo without a drill. */
final class DefaultRun extends Scenario {

    private final boolean hasFixedRate;
    private final boolean staysUp;

    DefaultRun(DemoOptions options, boolean staysUp) {
        this.hasFixedRate = options.rate() > 0;
        this.staysUp = staysUp;
    }

    /**
     * Turns pipelining off if the nodes share few cores. There is no network delay for it to hide, and the additional
     * small entries would only queue for CPU.
     */
    @Override
    NodeConfig configure(NodeConfig config) {
        NodeConfig.Limits limits = config.limits();
        return hasFixedRate && config.release() == NodeConfig.Release.COMMITTED && Processors.areFew()
                ? config.with(limits.withEntries(limits.entryBytes(), limits.entryInputs(), 1))
                : config;
    }

    @Override
    boolean staysUp() {
        return staysUp;
    }
}
