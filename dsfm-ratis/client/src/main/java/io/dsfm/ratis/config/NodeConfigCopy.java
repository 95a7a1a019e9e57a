package io.dsfm.ratis.config;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A mutable copy of the components that the {@code with} methods of {@link NodeConfig} replace. */
final class NodeConfigCopy {

    List<NodeConfig.Member> members;
    NodeConfig.Release release;
    NodeConfig.Arbitration arbiter;
    NodeConfig.Limits limits;
    NodeConfig.Stream stream;
    NodeConfig.@Nullable Tls tls;
    List<InstanceProfile> instances;
    NodeConfig.Threads threads;
    Network network;
    Bootstrap bootstrap;

    private NodeConfigCopy(NodeConfig original) {
        members = original.members();
        release = original.release();
        arbiter = original.arbiter();
        limits = original.limits();
        stream = original.stream();
        tls = original.tls();
        instances = original.instances();
        threads = original.threads();
        network = original.network();
        bootstrap = original.bootstrap();
    }

    static List<String> variantsOf(List<InstanceProfile> instances) {
        return instances.stream().map(InstanceProfile::variant).toList();
    }

    static NodeConfig of(NodeConfig original, Consumer<NodeConfigCopy> change) {
        NodeConfigCopy copy = new NodeConfigCopy(original);
        change.accept(copy);
        return new NodeConfig(
                original.group(),
                original.node(),
                original.dataDirectory(),
                copy.members,
                original.application(),
                variantsOf(copy.instances),
                copy.release,
                copy.arbiter,
                original.timeouts(),
                copy.limits,
                original.snapshots(),
                original.sessions(),
                copy.stream,
                copy.tls,
                copy.instances,
                copy.threads,
                copy.network,
                copy.bootstrap);
    }
}
