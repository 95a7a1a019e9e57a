package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tries the direct routes to a leader that is reached through a tunnel. Once the same node answers on one, it closes the
 * tunnel, and the client reconnects directly. A probe carries no token, because anything may listen at such an address.
 *
 * <p>Threading: the client's event loop.
 */
final class DirectProbe implements NodeLink.Listener {

    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A client outside the group's network needs its tunnel permanently. */
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(16);

    interface Opener {
        NodeLink open(Route route, Routes routes, NodeLink.Listener listener);
    }

    private final Routes routes;
    private final Opener opener;
    private final Backoff backoff = new Backoff(FIRST_NANOS, 2, LONGEST_NANOS);
    private @Nullable NodeLink tunnel;
    private @Nullable NodeLink probe;
    private long dueNanos;
    private int attempts;

    DirectProbe(Routes routes, Opener opener) {
        this.routes = routes;
        this.opener = opener;
    }

    long dueNanos(NodeLink leader) {
        if (!leader.route().isTunnel()) {
            return ClientClock.NEVER;
        }
        return leader == tunnel ? dueNanos : 0;
    }

    void onTimer(NodeLink leader, long nowNanos) {
        if (dueNanos(leader) > nowNanos) {
            return;
        }
        close();
        if (leader == tunnel) {
            List<Route> direct = routes.all(leader.address(), false);
            // A stranger's welcome must teach the client nothing.
            probe = opener.open(direct.get(attempts++ % direct.size()), new Routes(List.of()), this);
        } else {
            tunnel = leader;
            backoff.reset();
        }
        dueNanos = nowNanos + backoff.nextNanos();
    }

    @Override
    public void onFrame(NodeLink link, NodeFrame frame) {
        NodeLink detour = tunnel;
        close();
        Welcome expected = detour == null ? null : detour.welcome();
        if (detour != null && expected != null && detour.isOpen() && isSameNode(expected, frame.getWelcome())) {
            routes.onWelcome(link.route(), frame.getWelcome());
            detour.close("the direct route works again");
        }
    }

    private static boolean isSameNode(Welcome one, Welcome other) {
        return one.getNode().equals(other.getNode())
                && one.getGroup().equals(other.getGroup())
                && one.getGroupIdentity().equals(other.getGroupIdentity());
    }

    @Override
    public void onClosed(NodeLink link, String reason) {}

    void close() {
        if (probe != null) {
            probe.close("not needed");
            probe = null;
        }
    }
}
