package io.dsfm.ratis.node.monitoring.live;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.tls.ClientTls;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Polls one node's status over a connection to its client port.
 *
 * <p>Threading: one thread at a time calls {@link #poll}, which may block for {@link #TIMEOUT}. Any thread may call the
 * other methods.
 */
final class NodePoller implements AutoCloseable {

    /** A node that does not respond within this time is shown as unreachable. A closed port is detected sooner. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** Reconnect only on every nth poll, since each attempt costs a connection. */
    private static final int RECONNECT_INTERVAL = 2;

    private final NodeConfig.Member member;
    private final String group;
    private final @Nullable ClientTls tls;
    private @Nullable NodeClient client;
    private int polls;
    private boolean isClosed;
    private volatile Answer answer = new Answer(null, "");

    /** The status is null if the node did not respond. The reason is empty before the first poll. */
    record Answer(@Nullable Status status, String reason) {}

    NodePoller(NodeConfig.Member member, String group, @Nullable ClientTls tls) {
        this.member = member;
        this.group = group;
        this.tls = tls;
    }

    NodeConfig.Member member() {
        return member;
    }

    Answer answer() {
        return answer;
    }

    synchronized void poll() {
        polls++;
        if (isClosed || client == null && polls % RECONNECT_INTERVAL == 0) {
            return;
        }
        try {
            if (client == null) {
                client = NodeClient.connect(member.clientAddress(), group, tls, TIMEOUT);
            }
            answer = new Answer(client.glance().join(), "");
        } catch (GroupClientException | CompletionException e) {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            answer = new Answer(null, String.valueOf(cause.getMessage()));
            disconnect();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        disconnect();
    }

    private void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
