package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.network.access.MethodSet;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.node.calls.CourierAgent;
import io.dsfm.ratis.node.calls.GroupLinks;
import io.dsfm.ratis.node.calls.Introductions;
import io.dsfm.ratis.node.calls.LocalReads;
import io.dsfm.ratis.node.calls.PairStatus;
import io.dsfm.ratis.node.calls.ShardGate;
import io.dsfm.ratis.node.calls.ShardOpener;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.GroupFeatures;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls between groups: the node's links to its own group and to others, the courier, and the founding of a shard.
 *
 * <p>Threading: one thread starts and closes it; {@link #run} on the tick thread; the rest on any thread. Events before
 * the start are remembered or ignored.
 */
final class CallParts {

    private static final int NO_SERVICE = -1;

    private final NodeConfig config;
    private final Surroundings surroundings;
    private final Execution execution;
    private final GroupParts group;
    private final GroupFeatures features;
    private final ShardGate gate;
    private final Fatal fatal;

    /** Completes at the start, which follows the opening of the client port. */
    private final CompletableFuture<Introductions> introductions = new CompletableFuture<>();

    private volatile @Nullable GroupLinks links;
    private volatile @Nullable ShardOpener opener;
    private volatile @Nullable CourierAgent courier;
    private volatile long ledTerm;
    /** The active version, if it is a service. */
    private volatile int serviceVersion = NO_SERVICE;

    private int checkedVersion = NO_SERVICE;

    CallParts(
            NodeConfig config,
            Surroundings surroundings,
            Execution execution,
            GroupParts group,
            GroupFeatures features,
            ShardGate gate,
            Fatal fatal) {
        this.config = config;
        this.surroundings = surroundings;
        this.execution = execution;
        this.group = group;
        this.features = features;
        this.gate = gate;
        this.fatal = fatal;
    }

    /** Starts the courier. {@code proof} shows the own group that an input is from one of its nodes. */
    void start(Gateway gateway, String proof) throws ConfigException {
        ClientTls tls = ClientTls.of(config, "configuration");
        GroupLinks created = new GroupLinks(config, tls, gateway, surroundings.clients(), this::members, proof);
        links = created;
        LocalReads reads = new LocalReads(execution.queries(), created.loop());
        Introductions checks = new Introductions(config, created, reads, new OwnNode());
        introductions.complete(checks);
        opener = new ShardOpener(config, gate, created, reads, new OwnNode());
        courier = new CourierAgent(config, created, checks, execution, features, group.join()::groupIdText, this::duty);
    }

    private List<HostPort> members() {
        return Stream.concat(Stream.of(config.self()), group.members().list().all())
                .map(NodeConfig.Member::clientAddress)
                .distinct()
                .toList();
    }

    private CourierAgent.@Nullable Duty duty() {
        int version = serviceVersion;
        return version == NO_SERVICE
                ? null
                : new CourierAgent.Duty(
                        ledTerm, version, execution.feed().decisions().lastChoiceIndex());
    }

    /** Call it only once the state is restored. */
    void run() {
        Instance instance = execution.mostAdvanced();
        int version = instance.progress().version();
        if (version != checkedVersion && instance.isTrusted()) {
            checkedVersion = version;
            serviceVersion = isService(instance.provider()) ? version : NO_SERVICE;
        }
        tickCourier();
        ShardOpener started = opener;
        if (started != null) {
            started.onTick();
        }
    }

    /** Any other state machine would take the protocol's queries for its own. */
    private static boolean isService(StateMachineProvider provider) {
        return !provider.callTimeLimit().isZero()
                && !MethodSet.of(provider.schema()).names().isEmpty();
    }

    void onLeader(long term, boolean leads) {
        ledTerm = leads ? term : 0;
        tickCourier();
    }

    private void tickCourier() {
        CourierAgent started = courier;
        if (started != null) {
            started.onTick();
        }
    }

    void onReleased() {
        CourierAgent started = courier;
        if (started != null) {
            started.onReleased();
        }
    }

    /** Returns the answer to a query. If another group has introduced itself with it, this node adds any objection. */
    CompletableFuture<byte[]> checkIntroduction(byte[] query, CompletableFuture<byte[]> answer) {
        if (!Introductions.isIntroduction(query)
                || !isService(execution.mostAdvanced().provider())) {
            return answer;
        }
        return answer.thenCompose(reply -> introductions.thenCompose(started -> started.answer(query, reply)));
    }

    /** The pairs by name; none unless this node leads. */
    List<PairStatus> pairs() {
        CourierAgent started = courier;
        return started == null ? List.of() : started.pairs();
    }

    /** Call it before the client port closes. */
    void close() {
        CourierAgent started = courier;
        if (started != null) {
            started.close();
            links.close();
        }
    }

    private final class OwnNode implements ShardOpener.Node, Introductions.Node {
        @Override
        public boolean hasLostHistory() {
            return Eras.followsLostHistory(ledTerm)
                    || execution.feed().decisions().lastChoiceIndex() > 0;
        }

        @Override
        public boolean isCaughtUp() {
            return group.catchUp().isCaughtUp() && execution.isFit();
        }

        @Override
        public boolean isLeader() {
            return ledTerm != 0;
        }

        @Override
        public boolean isFounded() {
            return features.areCallsUsed();
        }

        @Override
        public String groupId() {
            return group.join().groupIdText();
        }

        @Override
        public @Nullable String whyUnsupported() {
            return features.whyNoCalls();
        }

        @Override
        public void stop(ConfigException cause) {
            fatal.onFatal("the configuration is invalid", cause);
        }
    }
}
