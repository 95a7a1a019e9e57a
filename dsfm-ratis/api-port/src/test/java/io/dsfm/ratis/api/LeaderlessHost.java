package io.dsfm.ratis.api;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.Transport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node whose group never answers. A test sets its schema and readiness. */
final class LeaderlessHost implements ApiHost {

    volatile byte[] schema = LedgerNodes.LEDGER.schema();
    volatile boolean isReady = true;
    volatile boolean isSchemaInDoubt;

    private final NodeConfig config;
    private final MetricRegistry metrics = new MetricRegistry();

    LeaderlessHost(NodeConfig config) {
        this.config = config;
    }

    @Override
    public NodeConfig config() {
        return config;
    }

    @Override
    public @Nullable NodeTls tls() {
        return null;
    }

    @Override
    public ClientOptions.Builder clientOptions() {
        return ClientOptions.builder(List.of(config.self().clientAddress()));
    }

    @Override
    public Transport transport(Transport sockets) {
        return sockets;
    }

    @Override
    public byte[] schema() {
        return schema;
    }

    @Override
    public boolean isSchemaInDoubt() {
        return isSchemaInDoubt;
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public String deny(Caller caller, Right right) {
        return caller.name() + " may not " + right.text();
    }

    @Override
    public MetricRegistry metrics() {
        return metrics;
    }

    int gauge(String name) {
        return ((Number) metrics.getGauges().get(name).getValue()).intValue();
    }

    @Override
    public CallerPolicy callers() {
        return new CallerPolicy(config, "", secret -> false);
    }
}
