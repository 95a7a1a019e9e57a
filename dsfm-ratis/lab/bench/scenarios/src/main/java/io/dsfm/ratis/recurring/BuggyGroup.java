package io.dsfm.ratis.recurring;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.recurring.BuggyCounters.Bug;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three node processes in a layout that survives one faulty variant, and a client that checks each result. */
final class BuggyGroup implements AutoCloseable {

    private static final int INPUTS_PER_BUG = 1_000;

    /** The largest window. A smaller one would fill during a pause, which ends the open loop. */
    private static final int WINDOW = 65_536;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 100;

    enum Policy {
        MAJORITY("majority", BuggyCounters.VARIANTS.stream().map(List::of).toList()),
        AGREE("agree:2", Collections.nCopies(3, BuggyCounters.VARIANTS));

        final String text;

        @SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
        private final List<List<String>> layout;

        Policy(String text, List<List<String>> layout) {
            this.text = text;
            this.layout = layout;
        }
    }

    private final int megabytes;
    private final int instances;
    private final LocalCluster cluster;
    private final GroupClient client;
    private long submitted;

    BuggyGroup(Policy policy, int megabytes, Path directory) {
        this.megabytes = megabytes;
        int instancesPerNode = policy.layout.get(0).size();
        instances = instancesPerNode * policy.layout.size();
        Arbitration arbiter = new Arbitration(policy.text, Arbitration.DEFAULT.dispute(), Arbitration.DEFAULT.stall());
        ClusterOptions options = ClusterOptions.of(BuggyCounters.APPLICATION, directory, policy.layout)
                .withHeapMegabytes(512 + 3 * instancesPerNode * megabytes)
                .withConfiguration(config -> withLargestWindow(config.with(arbiter)));
        cluster = LocalCluster.start(options, WarmUpMode.NEVER);
        client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT));
    }

    /** Creates the state, and warms the nodes up. */
    void load() throws InterruptedException {
        for (int i = 0; i < megabytes; i++) {
            submit(BuggyCounters.GROW).join();
        }
        StrictLoad.closed(16).apply(sender(Bug.NONE), Duration.ofSeconds(5));
    }

    /** Each turn starts with healthy instances, and with a leader that has the faulty variant. */
    Figures measure(Bug bug, int perSecond, Duration time) throws InterruptedException {
        if (!Polling.until(TIMEOUT, POLL_MILLIS, this::isHealthy)) {
            throw new IllegalStateException("the instances have not recovered: " + instances());
        }
        NodeProcess first = cluster.nodes().get(0);
        if (!cluster.awaitLeader(TIMEOUT).equals(first)) {
            cluster.lead(first.id());
        }

        Measurement measured = StrictLoad.open(perSecond, WINDOW).apply(sender(bug), time);
        if (measured.latencies().getTotalCount() != measured.due()) {
            throw new IllegalStateException("the client has not sent every input: due=" + measured.due());
        }
        return Figures.of(measured);
    }

    private static NodeConfig withLargestWindow(NodeConfig config) {
        SessionLimits sessions = config.sessions();
        return new NodeConfig(
                config.group(),
                config.node(),
                config.dataDirectory(),
                config.members(),
                config.application(),
                config.variants(),
                config.release(),
                config.arbiter(),
                config.timeouts(),
                config.limits(),
                config.snapshots(),
                new SessionLimits(sessions.timeout(), sessions.sessions(), WINDOW, sessions.answerBytesKept()));
    }

    private Sender sender(Bug bug) {
        return () -> submit(BuggyCounters.input(submitted % INPUTS_PER_BUG == 0 ? bug : Bug.NONE));
    }

    private CompletableFuture<?> submit(byte[] input) {
        long expected = ++submitted;
        return client.submit(input).thenAccept(result -> {
            long reply = ByteBuffer.wrap(result.reply()).getLong();
            if (reply != expected) {
                throw new IllegalStateException("a wrong result: reply=" + reply + ", expected=" + expected);
            }
        });
    }

    private boolean isHealthy() {
        return instances().stream()
                        .filter(each -> each.getState().equals("trusted") && each.getSequence() >= submitted)
                        .count()
                == instances;
    }

    private List<InstanceStatus> instances() {
        return cluster.statuses().values().stream()
                .flatMap(status -> status.getInstancesList().stream())
                .toList();
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
