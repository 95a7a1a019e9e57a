package io.dsfm.ratis.peer;

import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * The thread in which Ratis times the leader's silence for a node without a vote, although such a node never stands for election.
 *
 * <p>When an entry gives the node its vote, Ratis 3.3.0 waits for the end of this thread while it holds the division's lock
 * ({@code ServerState.updateConfiguration}). If the thread has just woken, it waits for that lock, and the node hangs for ever.
 * So the thread is ended before any entry arrives. Ratis starts another one with the vote, and makes a node a listener only when it
 * starts.
 */
public final class ListenerTimer {

    private ListenerTimer() {}

    /** Ends it if the division is a listener. Called when that has started, and nothing can reach it yet. */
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
            throw new InterruptedIOException("interrupted while the node starts: node=" + division.getId());
        }
    }

    /** The election timers of a division that are alive, whatever its role. */
    public static List<Thread> threads(RaftServer.Division division) {
        ThreadGroup group = division.getThreadGroup();
        Thread[] all = new Thread[group.activeCount() + 1];
        while (group.enumerate(all) == all.length) { // more have started meanwhile
            all = new Thread[2 * all.length];
        }
        return Arrays.stream(all)
                .filter(Objects::nonNull)
                .filter(thread -> thread.getClass().getSimpleName().equals("FollowerState"))
                .toList();
    }
}
