package io.dsfm.ratis.node;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.support.metrics.NodeMetric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The token verifier that a node's ports share, with its warnings and metrics.
 *
 * <p>Threading: one thread starts and closes it; any thread may read.
 */
final class NodeTokens {

    private volatile @Nullable TokenVerifier verifier;

    /** Starts loading the keys, if tokens are configured. Call it before a port opens. */
    void start(NodeConfig config, CallerPolicy callers, MetricRegistry metrics) throws ConfigException {
        TokenVerifier started = ApiPorts.startTokenVerifier(config, callers);
        verifier = started;
        if (started != null) {
            metrics.registerGauge(NodeMetric.TOKEN_KEYS.source(), started::keyCount);
            metrics.registerGauge(NodeMetric.TOKEN_KEYS_STALE.source(), () -> started.loadFailure() == null ? 0 : 1);
        }
    }

    /** Returns null if the node accepts no tokens. */
    @Nullable
    TokenVerifier verifier() {
        return verifier;
    }

    List<String> warnings() {
        TokenVerifier running = verifier;
        if (running == null) {
            return List.of();
        }
        String failure = running.loadFailure();
        boolean hasKeys = running.keyCount() > 0;
        if (failure != null) {
            return List.of("cannot load the token keys from tokens.keys, so "
                    + (hasKeys ? "new keys are unknown and withdrawn ones still work: " : "every token is refused: ")
                    + failure);
        }
        return hasKeys ? List.of() : List.of("no usable key was loaded from tokens.keys, so every token is refused");
    }

    void close() {
        TokenVerifier running = verifier;
        if (running != null) {
            running.close();
        }
    }
}
