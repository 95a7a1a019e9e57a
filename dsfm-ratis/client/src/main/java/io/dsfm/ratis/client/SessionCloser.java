package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.KeepAlive;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Ping;
import io.dsfm.ratis.proto.SessionOpened;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes the session when its client is closed, so that short-lived clients do not exhaust the group's session limit. A
 * ping follows the close message, and its pong confirms that the leader has read both. If the session is still being
 * opened, it is closed as soon as it is open.
 *
 * <p>Threading: the client's event loop.
 *
 * <p>Failure: none; a session that is not closed expires.
 */
final class SessionCloser {

    /** The correlation id of the final ping; other pings use 0. */
    private static final long LAST_PING = 1;

    /** The maximum time for which closing the session may delay closing the client. */
    static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final NodeLink leader;
    private final ClientSession session;
    private final Runnable done;
    private boolean isDone;

    /**
     * Starts closing the session.
     *
     * @param leader the link on which the session was opened or requested
     * @param done called once, when there is nothing left to wait for
     */
    SessionCloser(NodeLink leader, ClientSession session, Runnable done) {
        this.leader = leader;
        this.session = session;
        this.done = done;
        sendClose(session.opened());
    }

    void onFrame(NodeLink link, NodeFrame frame) {
        if (link != leader) {
            return;
        }
        if (frame.hasSessionOpened() && session.onOpened(frame.getSessionOpened())) {
            sendClose(session.opened());
        } else if (frame.hasRefusal() || frame.hasPong() && frame.getPong().getCorrelationId() == LAST_PING) {
            finish();
        }
    }

    void onClosed(NodeLink link) {
        if (link == leader) {
            finish();
        }
    }

    /** Stops waiting; also called on timeout. */
    void finish() {
        if (!isDone) {
            isDone = true;
            done.run();
        }
    }

    private void sendClose(@Nullable SessionOpened opened) {
        if (opened != null) {
            KeepAlive.Builder last = ClientSession.keepAlive(opened).setLast(true);
            leader.send(ClientFrame.newBuilder().setKeepAlive(last));
            leader.sendAndFlush(
                    ClientFrame.newBuilder().setPing(Ping.newBuilder().setCorrelationId(LAST_PING)));
        }
    }
}
