package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.node.release.Execution;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if the application gives events an audience while the callers of the API port are anonymous. The port forwards their
 * calls as one client, so an audience cannot tell them apart. A refusal would also stop a port that has only one caller.
 *
 * <p>Threading: the tick thread.
 */
public final class SharedEventsWatch implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedEventsWatch.class);

    private final NodeConfig config;
    private final boolean areCallersNamed;
    private final Execution execution;
    private boolean hasWarned;

    public SharedEventsWatch(NodeConfig config, CallerPolicy callers, Execution execution) {
        this.config = config;
        this.execution = execution;
        boolean areNamedByCertificate = callers.isOn() && callers.groups().seesCertificates();
        areCallersNamed = areNamedByCertificate || config.network().tokens() != null;
    }

    @Override
    public void run() {
        Api api = config.api();
        if (api == null || areCallersNamed || hasWarned) {
            return;
        }
        if (execution.mostAdvanced().progress().hasAudiences()) {
            hasWarned = true;
            LOG.warn(
                    "events have audiences, but the anonymous callers of the API port are one client, so each can get the events"
                            + " that are meant for another; identify them with 'tokens', or with client certificates and"
                            + " 'callers: on': api={}",
                    api.address());
        }
    }
}
