package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.server.RatisSettings;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.jspecify.annotations.Nullable;

/**
 * Queries individual plain Ratis servers for their role and commit index.
 *
 * <p>Threading: one thread.
 */
record PlainObserver(List<NodeConfig> configs, RaftClient client) implements AutoCloseable {

    private static final long POLL_MILLIS = 20;

    static PlainObserver of(List<NodeConfig> configs, PlainTransport transport) {
        return new PlainObserver(
                List.copyOf(configs),
                RaftClient.newBuilder()
                        .setRaftGroup(RatisSettings.group(configs.get(0)))
                        .setProperties(PlainSettings.client(transport))
                        .setParameters(PlainSettings.tls(configs.get(0)))
                        .setRetryPolicy(RetryPolicies.noRetry())
                        .build());
    }

    /** Waits for a leader, and returns its server number. */
    int awaitLeader(long timeoutNanos) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        while (System.nanoTime() - deadlineNanos < 0) {
            for (int node = 0; node < configs.size(); node++) {
                GroupInfoReply info = ask(node);
                if (info != null && info.getRoleInfoProto().hasLeaderInfo()) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new BenchException("timed out waiting for a plain Ratis leader");
    }

    /** The commit index that a server reports for itself, or -1 if it does not respond. */
    long commitIndex(int node) {
        GroupInfoReply info = ask(node);
        if (info == null) {
            return -1;
        }
        String id = configs.get(node).node();
        return info.getCommitInfos().stream()
                .filter(commit -> commit.getServer().getId().toStringUtf8().equals(id))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findFirst()
                .orElse(-1);
    }

    private @Nullable GroupInfoReply ask(int node) {
        RaftPeerId id = RaftPeerId.valueOf(configs.get(node).node());
        try {
            return client.getGroupManagementApi(id)
                    .info(RatisSettings.group(configs.get(0)).getGroupId());
        } catch (IOException | RuntimeException e) {
            return null; // the server is down or starting; gRPC reports that with unchecked exceptions
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException e) {
            // No request is in flight, so nothing is lost.
        }
    }
}
