package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs a rate-limited warning for each instance whose digest is slow. */
public final class SlowDigestWarning implements DigestSchedule.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(SlowDigestWarning.class);

    private final List<InstanceProfile> instances;
    private final RateLimitedWarning warning = new RateLimitedWarning();

    public SlowDigestWarning(NodeConfig config) {
        this.instances = config.fullInstances();
    }

    @Override
    public void onSlow(int ordinal, long costNanos) {
        String instance = ordinal + ":" + instances.get(ordinal).label();

        warning.log(
                LOG,
                Level.WARN,
                instance,
                "slow digest: instance=" + instance + ", millis=" + TimeUnit.NANOSECONDS.toMillis(costNanos)
                        + "; the instance executes nothing during digest(), so states are compared less often."
                        + " Maintain the digest incrementally, for example with Digest64");
    }
}
