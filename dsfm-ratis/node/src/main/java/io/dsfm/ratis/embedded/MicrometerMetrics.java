package io.dsfm.ratis.embedded;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;

/**
 * Publishes a node's metrics in your program's Micrometer registry. No other public class needs Micrometer.
 *
 * <pre>{@code
 * new MicrometerMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>The meters are those of the node's {@code /metrics} page, except for the JVM's own, with dots in their names:
 * {@code dsfm_leader} is {@code dsfm.leader}. All have the tags {@code group} and {@code node}. They are updated once a second,
 * which also adds new ones, and are removed when the node stops.
 *
 * <p>Threading: thread-safe. Reading a meter never waits for the node.
 */
public final class MicrometerMetrics implements MeterBinder {

    private final EmbeddedNode node;

    /** Creates a binder for a node. The node needs no HTTP port. */
    public MicrometerMetrics(EmbeddedNode node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    /** Registers the node's meters. Does nothing if the node has stopped. */
    @Override
    public void bindTo(MeterRegistry registry) {
        MeterPublisher publisher = new MeterPublisher(node, Objects.requireNonNull(registry, "registry"));
        node.beforeStop(publisher::close);
        publisher.start();
    }
}
