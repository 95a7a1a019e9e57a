package io.dsfm.ratis.faults;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.LeaderPriorities;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Nodes} of the enumeration, with their configuration and application.
 *
 * <p>Threading: any thread.
 */
final class Cluster extends Nodes {

    static final Duration ELECTION_MAX = Duration.ofMillis(600);

    private static final Duration RETURN_DELAY = Duration.ofMillis(100);
    /** Small, so that a node allocates little and starts quickly. */
    private static final NodeConfig.Limits LIMITS =
            new NodeConfig.Limits(1 << 10, 1 << 10, 16 << 10, 64, 4, 1_024, 1_024, 100, 1 << 20);
    /** With the output that a service needs by default. */
    private static final NodeConfig.Limits SERVICE_LIMITS =
            new NodeConfig.Limits(1 << 10, 256 << 10, 16 << 10, 64, 4, 1_024, 1_024, 100, 1 << 20);
    /** A node keeps one snapshot and no log before it, so that a lagging node needs the snapshot. */
    private static final NodeConfig.Snapshots SNAPSHOTS = new NodeConfig.Snapshots(200_000, 64L << 20, 1, 64 << 10);

    final SlowCall slowCall;

    /** The leader priorities of the nodes that start from now on. */
    volatile Map<String, Integer> priorities = Map.of();

    /** Set before any node starts, if the case has a defect. */
    volatile @Nullable Variants variants;

    private final Path directory;
    private final boolean hasSlowCall;
    private final Network network;
    private final NodeConfig.Release release;
    private final NodeConfig.Timeouts timeouts;
    private final List<InstanceProfile> instances;
    private final Map<String, Setup> setups = new ConcurrentHashMap<>();
    /** The provider of each node's latest run, if the protocol has a slow call. */
    private final Map<String, LimitedJournal.Provider> providers = new ConcurrentHashMap<>();

    /** A group that runs a service instead of the journal. Its nodes' clients pass through the links too. */
    record Service(
            String group,
            StateMachineProvider provider,
            InstanceProfile instance,
            Network network,
            NodeConfig.SessionLimits sessions) {}

    private record Setup(
            List<String> members,
            boolean isJoining,
            @Nullable Service service) {}

    /** {@code flushPause} is how long entries stay in memory at release level {@code covered}. */
    Cluster(Path directory, NodeConfig.Release release, Duration flushPause, Protocol protocol) {
        super(directory);
        this.network = Network.DEFAULT.withDeploy(protocol == Protocol.DEPLOY);
        this.directory = directory;
        this.hasSlowCall = protocol.hasSlowCall();
        this.slowCall = new SlowCall(protocol != Protocol.SKIP);
        this.release = release;
        NodeConfig.Timeouts usual = NodeConfig.Timeouts.DEFAULT;
        this.timeouts = new NodeConfig.Timeouts(
                ELECTION_MAX.dividedBy(2),
                ELECTION_MAX,
                usual.handshake(),
                usual.idle(),
                Duration.ofMillis(500),
                usual.replicationPause(),
                flushPause);
        InstanceProfile first = InstanceProfile.of("v1");
        this.instances = protocol == Protocol.ACTIVATE
                ? List.of(first, InstanceProfile.of("v2").asShadow())
                : List.of(first);
    }

    /** Starts a node whose configuration lists {@code members}. */
    void start(String node, List<String> members, boolean isJoining) {
        setups.put(node, new Setup(members, isJoining, null));
        start(node);
    }

    /** Starts a node of one of several groups. */
    void start(String node, List<String> members, Service service) {
        setups.put(node, new Setup(members, false, service));
        start(node);
    }

    @Override
    protected Launch prepare(String node) {
        Setup setup = setups.get(node);
        Service service = setup.service();
        NodeConfig config = service == null ? configOfJournal(node, setup) : configOfService(node, setup, service);
        StateMachineCatalog catalog =
                service == null ? catalog(node) : new StateMachineCatalog(List.of(service.provider()));
        return new Launch(config, catalog, setup.isJoining(), service != null);
    }

    private NodeConfig configOfJournal(String node, Setup setup) {
        String group = directory.getFileName().toString(); // names the case in the log
        return config(group, node, setup, Journal.APPLICATION, NodeConfig.SessionLimits.DEFAULT)
                .withInstances(
                        variants == null
                                ? instances
                                : variants.names().stream()
                                        .map(InstanceProfile::of)
                                        .toList())
                .with(network.withPriorities(new LeaderPriorities(priorities, RETURN_DELAY)));
    }

    private NodeConfig configOfService(String node, Setup setup, Service service) {
        return config(service.group(), node, setup, service.provider().application(), service.sessions())
                .withInstances(List.of(service.instance()))
                .with(service.network());
    }

    private NodeConfig config(
            String group, String node, Setup setup, String application, NodeConfig.SessionLimits sessions) {
        return new NodeConfig(
                group,
                node,
                directory.resolve(node),
                setup.members().stream().map(Cluster::member).toList(),
                application,
                variants == null ? List.of("v1") : variants.names(),
                release,
                arbitration(),
                timeouts,
                setup.service() == null ? LIMITS : SERVICE_LIMITS,
                SNAPSHOTS,
                sessions);
    }

    private NodeConfig.Arbitration arbitration() {
        NodeConfig.Arbitration usual = NodeConfig.Arbitration.DEFAULT;
        if (hasSlowCall) {
            return new NodeConfig.Arbitration(usual.policy(), usual.dispute(), SlowCall.STALL);
        }
        return variants == null
                ? usual
                : new NodeConfig.Arbitration(variants.defect.policy().setting, usual.dispute(), usual.stall());
    }

    private StateMachineCatalog catalog(String node) {
        if (variants != null) {
            return new StateMachineCatalog(variants.on(node));
        }
        if (!hasSlowCall) {
            return Journal.catalog();
        }
        LimitedJournal.Provider provider = new LimitedJournal.Provider(slowCall, node, providers.containsKey(node));
        providers.put(node, provider);
        return new StateMachineCatalog(List.of(provider));
    }

    /** Returns when no thread of this node is in the slow call any more. */
    @Override
    protected void endCalls(String node) {
        LimitedJournal.Provider provider = providers.get(node);
        if (provider != null) {
            provider.end();
            Operator.require("the end of the slow call on " + node, provider::isIdle);
        }
    }
}
