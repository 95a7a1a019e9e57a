package io.dsfm.ratis.config;

import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.config.NodeConfig.Stream;
import io.dsfm.ratis.config.NodeConfig.Threads;
import io.dsfm.ratis.config.NodeConfig.Tls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The methods of {@link NodeConfig} that return a changed copy. */
public sealed interface NodeConfigChanges permits NodeConfig {

    /** Returns the network settings. */
    Network network();

    /** Returns a copy with the given stream retention. */
    default NodeConfig with(Stream span) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.stream = span);
    }

    /** Returns a copy with the given release level. */
    default NodeConfig with(Release level) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.release = level);
    }

    /** Returns a copy with the given TLS settings; null disables TLS. */
    default NodeConfig with(@Nullable Tls files) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.tls = files);
    }

    /** Returns a copy with the given limits. */
    default NodeConfig with(Limits bounds) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.limits = bounds);
    }

    /** Returns a copy with the given arbitration rules. */
    default NodeConfig with(Arbitration rules) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.arbiter = rules);
    }

    /** Returns a copy with the given idle strategy. */
    default NodeConfig with(Threads waiting) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.threads = waiting);
    }

    /** Returns a copy with the given bootstrap mode. */
    default NodeConfig with(Bootstrap mode) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.bootstrap = mode);
    }

    /** Returns a copy with the given instances. */
    default NodeConfig withInstances(List<InstanceProfile> others) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.instances = others);
    }

    /** Returns a copy with the given members, which must include this node. */
    default NodeConfig withMembers(List<Member> others) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.members = others);
    }

    /** Returns a copy with the given network settings. */
    default NodeConfig with(Network addresses) {
        return NodeConfigCopy.of((NodeConfig) this, copy -> copy.network = addresses);
    }

    /** Returns a copy with the given leader priorities. */
    default NodeConfig with(LeaderPriorities priorities) {
        return with(network().withPriorities(priorities));
    }

    /** Returns a copy with the given API port; null for none. */
    default NodeConfig withApi(@Nullable Api port) {
        return with(network().withApi(port));
    }
}
