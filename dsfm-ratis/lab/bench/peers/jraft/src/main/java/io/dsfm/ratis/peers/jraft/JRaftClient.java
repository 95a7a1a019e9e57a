package io.dsfm.ratis.peers.jraft;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader and sends requests to it, which SOFAJRaft leaves to the application. A request is retried only if
 * it was certainly not applied.
 */
final class JRaftClient implements ClusterClient {

    private static final int RETRY_MILLIS = 10;
    private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
    private static final int REFRESH_TIMEOUT_MILLIS = 1_000;

    private final Configuration configuration;
    private final CliClientServiceImpl service = new CliClientServiceImpl();
    private final ScheduledExecutorService retries =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("retries"));
    private final Thread search = Daemons.named("leader search").newThread(this::searchLeader);
    private volatile @Nullable PeerId leader;
    private volatile boolean closed;

    JRaftClient(Configuration configuration) {
        this.configuration = configuration;
        service.init(new CliOptions());
        RouteTable.getInstance().updateConfiguration(JRaftSystem.GROUP, configuration);
        search.start();
    }

    private void searchLeader() {
        RouteTable routes = RouteTable.getInstance();
        while (!closed) {
            try {
                if (leader == null
                        && routes.refreshLeader(service, JRaftSystem.GROUP, REFRESH_TIMEOUT_MILLIS)
                                .isOk()) {
                    leader = routes.selectLeader(JRaftSystem.GROUP);
                }
                Thread.sleep(RETRY_MILLIS);
            } catch (TimeoutException e) {
                // A node did not respond; retry.
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] request) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        send(new Messages.Request(request), answer);
        return answer;
    }

    private void send(Messages.Request request, CompletableFuture<byte[]> answer) {
        PeerId target = leader;
        if (target == null) {
            sendLater(request, answer);
            return;
        }
        InvokeCallback callback = (result, failure) -> {
            Messages.Response response = (Messages.Response) result;
            if (failure == null && response.isOk()) {
                answer.complete(response.output());
                return;
            }
            forgetLeader(target);
            if (failure == null && response.isNotLeader()) {
                sendLater(request, answer);
            } else {
                answer.completeExceptionally(failure == null ? new IOException("unknown outcome") : failure);
            }
        };
        try {
            service.getRpcClient().invokeAsync(target.getEndpoint(), request, callback, REQUEST_TIMEOUT_MILLIS);
        } catch (RemotingException e) { // The request was not sent.
            forgetLeader(target);
            sendLater(request, answer);
        } catch (InterruptedException e) {
            answer.completeExceptionally(e);
        }
    }

    private void sendLater(Messages.Request request, CompletableFuture<byte[]> answer) {
        retries.schedule(() -> send(request, answer), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("ReferenceEquality") // a late failure must not discard the result of a newer lookup
    private void forgetLeader(PeerId formerLeader) {
        if (formerLeader == leader) {
            leader = null;
        }
    }

    @Override
    public int leader() {
        return configuration.listPeers().indexOf(leader);
    }

    @Override
    public void close() {
        closed = true;
        search.interrupt();
        retries.shutdownNow();
        service.shutdown();
    }
}
