package io.dsfm.ratis.raft.rpc;

import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * Works around a deadlock in Ratis 3.3.0 by stopping the election timer thread of a non-voting member (a Ratis
 * listener), which never campaigns anyway.
 *
 * <p>When a configuration entry promotes the node, Ratis joins this thread while holding the division's lock
 * ({@code ServerState.updateConfiguration}). If the thread has just woken up, it needs the same lock. Stopping it
 * before any entry arrives is safe: Ratis starts a new timer on promotion, and a node becomes a listener only at
 * startup.
 */
public final class ListenerTimer {

    private ListenerTimer() {}

    /** Stops the timer if the division is a listener. Call after the division starts and before it is reachable. */
    static void end(RaftServer.Division division) throws InterruptedIOException {
        if (division.getInfo().getCurrentRole() != RaftPeerRole.LISTENER) {
            return;
        }
        try {
            for (Thread timer : threads(division)) {
                timer.interrupt();
                timer.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during startup: node=" + division.getId());
        }
    }

    /** The division's live election timer threads, in any role. */
    public static List<Thread> threads(RaftServer.Division division) {
        ThreadGroup group = division.getThreadGroup();
        Thread[] all = new Thread[group.activeCount() + 1];
        while (group.enumerate(all) == all.length) { // more threads have started
            all = new Thread[2 * all.length];
        }
        return Arrays.stream(all)
                .filter(Objects::nonNull)
                .filter(thread -> thread.getClass().getSimpleName().equals("FollowerState"))
                .toList();
    }
}
