package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import java.util.List;

/** What follows a loss of history for a group that has peers. */
final class CallsAdvice {

    static final String TEXT = "Calls between this group and others will stop. Once it runs, 'dsfm calls' lists the"
            + " calls that were lost, and 'dsfm calls --continue' resumes the calls.";

    private CallsAdvice() {}

    static boolean applies(NodeConfig config) {
        return config.network().shards() != null || !config.network().calls().isEmpty();
    }

    /**
     * A backup from before the first call lacks the group's first name. The restored group would then call as a stranger, and
     * its peers would neither stop their pairs nor refuse a drill.
     *
     * @param where the name of the configuration file
     */
    static void requireFirstName(NodeConfig config, String where) throws ConfigException {
        List<NamedGroup> calls = config.network().calls();
        boolean isListed = config.network().shards() != null
                || calls.stream().anyMatch(entry -> entry.group().equals(config.group()));
        if (!calls.isEmpty() && !isListed) {
            throw new ConfigException(new ConfigException.Problem(
                    where,
                    "calls",
                    "found no entry for the restored group",
                    "a list with '{name: FIRST, group: " + config.group()
                            + "}', where FIRST is the name by which its peers know it"));
        }
    }
}
