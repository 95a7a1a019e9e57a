package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client reaches the leader, n2, through a tunnel from n1, because the direct route has failed. */
final class DirectProbeTest {

    private static final HostPort ENTRY = new HostPort("n1", 1);
    private static final HostPort LEADER = new HostPort("n2", 1);
    private static final Route DIRECT = Route.direct(LEADER);
    private static final Route TUNNEL = new Route(LEADER, ENTRY, ENTRY, "n2", "g", true);

    private final Routes routes = new Routes(List.of(ENTRY));
    private final EmbeddedLink tunnel = new EmbeddedLink(TUNNEL, routes, new Ignoring());
    private final List<EmbeddedLink> probes = new ArrayList<>();
    private final DirectProbe direct = new DirectProbe(routes, this::open);

    @BeforeEach
    void takeTheDetour() {
        routes.learn("n2", LEADER, null);
        routes.onFailed(DIRECT, 1);
        tunnel.receive(Welcome.newBuilder().setTunnel(true));
        tunnel.receive(leaderWelcome());
        direct.onTimer(tunnel.link, 1);
    }

    @AfterEach
    void close() {
        tunnel.close();
        probes.forEach(EmbeddedLink::close);
    }

    @Test
    void leavesTheTunnelOnceTheLeaderAnswersDirectly() {
        nextProbe().close();
        assertThat(tunnel.link.isOpen()).isTrue();
        assertThat(routes.next(LEADER, true, 1).isTunnel()).isTrue();

        EmbeddedLink probe = nextProbe();
        probe.receive(leaderWelcome());

        assertThat(probe.link.route()).isEqualTo(DIRECT);
        assertThat(probe.link.isOpen()).isFalse();
        assertThat(tunnel.link.isOpen()).isFalse();
        assertThat(routes.next(LEADER, true, 1)).isEqualTo(DIRECT);
    }

    @Test
    void keepsTheTunnelIfAnotherNodeAnswersAtTheLeadersAddress() {
        nextProbe().receive(leaderWelcome().setNode("n3"));
        nextProbe().receive(leaderWelcome().setGroup("other"));
        nextProbe().receive(leaderWelcome().setGroupIdentity("8"));

        assertThat(tunnel.link.isOpen()).isTrue();
        assertThat(routes.next(LEADER, true, 1).isTunnel()).isTrue();
    }

    private EmbeddedLink nextProbe() {
        int opened = probes.size();
        direct.onTimer(tunnel.link, direct.dueNanos(tunnel.link));
        assertThat(probes).hasSize(opened + 1);
        return probes.get(opened);
    }

    private NodeLink open(Route route, Routes scratch, NodeLink.Listener listener) {
        EmbeddedLink probe = new EmbeddedLink(route, scratch, listener);
        probes.add(probe);
        return probe.link;
    }

    private static Welcome.Builder leaderWelcome() {
        return Welcome.newBuilder().setNode("n2").setGroup("g").setGroupIdentity("7");
    }

    private static final class Ignoring implements NodeLink.Listener {

        @Override
        public void onFrame(NodeLink link, NodeFrame frame) {}

        @Override
        public void onClosed(NodeLink link, String reason) {}
    }
}
