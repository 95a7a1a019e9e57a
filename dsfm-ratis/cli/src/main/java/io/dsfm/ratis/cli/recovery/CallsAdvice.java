package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.config.NodeConfig;

/** What follows a loss of history for a group that has peers. */
final class CallsAdvice {

    static final String TEXT = "Calls between this group and others will stop. Once it runs, 'dsfm calls' lists the"
            + " calls that were lost, and 'dsfm calls --continue' resumes the calls.";

    private CallsAdvice() {}

    static boolean applies(NodeConfig config) {
        return config.network().shards() != null || !config.network().calls().isEmpty();
    }
}
