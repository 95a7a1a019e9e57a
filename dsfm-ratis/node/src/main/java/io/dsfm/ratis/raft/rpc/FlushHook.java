package io.dsfm.ratis.raft.rpc;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.codahale.metrics.Reservoir;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * Tells {@link EarlyCommit} that the leader's own fsync has ended. Ratis has no callback for that, but its log worker
 * stops the flush timer right after it advances the flush index. This class is that timer.
 *
 * <p>The call is only a hint, since the check reads the flush index itself. A call after a failed fsync is harmless,
 * and without a call Ratis commits the entry a little later.
 *
 * <p>Threading: the log worker. The thread identifies the server, because servers in one JVM can share their timers.
 */
public final class FlushHook extends Timer {

    private static final ThreadLocal<RaftServer> FLUSHING = new ThreadLocal<>();

    /** Creates the timer, to be registered as Ratis's flush timer. */
    public FlushHook(Reservoir reservoir) {
        super(reservoir);
    }

    /** The calling thread is about to flush this server's log. */
    public static void onFlushing(RaftServer server) {
        FLUSHING.set(server);
    }

    @Override
    public void update(long duration, TimeUnit unit) {
        RaftServer server = FLUSHING.get();
        if (server != null && server.getServerRpc() instanceof PeerServerRpc rpc) {
            rpc.onFlushed();
        }
        super.update(duration, unit);
    }
}
