package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.raft.rpc.RatisState;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers Ratis's MBean a few seconds late, because starting JMX would take a tenth of a node's start.
 *
 * <p>Threading: any thread.
 */
final class DeferredMBean {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredMBean.class);
    private static final long DELAY_SECONDS = 5;

    private final CountDownLatch cancelled = new CountDownLatch(1);

    /** Starts the server, which registers the MBean itself only if JMX is already running. */
    void start(RaftServer server, RaftServer.Division division) throws IOException {
        if (!MBeanServerFactory.findMBeanServer(null).isEmpty()) {
            server.start();
            return;
        }
        RatisState.setMBeanName(division, ObjectName.WILDCARD);
        try {
            server.start();
        } finally {
            RatisState.setMBeanName(division, null);
        }
        Daemons.start("mbean", () -> registerLater(division));
    }

    void cancel() {
        cancelled.countDown();
    }

    private void registerLater(RaftServer.Division division) {
        try {
            if (!cancelled.await(DELAY_SECONDS, TimeUnit.SECONDS)) {
                RatisState.registerMBean(division);
            }
        } catch (InterruptedException e) {
            // the thread ends here
        } catch (IOException | RuntimeException | Error e) { // an uncaught one would stop the node
            LOG.info("could not register Ratis's MBean: {}", e.toString());
        }
    }
}
