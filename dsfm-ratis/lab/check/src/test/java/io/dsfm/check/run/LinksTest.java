package io.dsfm.check.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.fault.Partition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Partitions on real sockets. */
@org.junit.jupiter.api.Timeout(60)
final class LinksTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Partition AROUND_N1 = Partition.around(List.of("n1"), Schedule.NODES);

    @Test
    void aSilentPartitionHoldsBytesBackOnlyOnItsOwnLinks() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, LOOPBACK);
                Links links = linksTo(node);
                Socket across = connect(links, "n2", node);
                Socket acrossAtNode = node.accept();
                Socket beside = connect(links, "n1", node);
                Socket besideAtNode = node.accept()) {
            links.partition(AROUND_N1, false);

            across.getOutputStream().write(1);
            for (int roundTrips = 0; roundTrips < 100; roundTrips++) {
                beside.getOutputStream().write(2);
                assertThat(besideAtNode.getInputStream().read()).isEqualTo(2);
            }
            assertThat(acrossAtNode.getInputStream().available()).isZero();

            links.partition(Partition.NONE, false);
            assertThat(acrossAtNode.getInputStream().read()).isEqualTo(1);
        }
    }

    @Test
    void anIsolatedNodeLosesItsConnectionsAndRefusesItsPeers() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, LOOPBACK);
                Links links = linksTo(node);
                Socket across = connect(links, "n2", node);
                Socket acrossAtNode = node.accept()) {
            int raftPort = links.raftAddress("n1").port();

            links.partition(AROUND_N1, true);

            assertThat(across.getInputStream().read()).isEqualTo(-1);
            assertThat(acrossAtNode.getInputStream().read()).isEqualTo(-1);
            assertThatThrownBy(() -> new Socket(LOOPBACK, raftPort).close())
                    .isInstanceOf(java.net.ConnectException.class);

            links.partition(Partition.NONE, true);
            new Socket(LOOPBACK, raftPort).close();
        }
    }

    private static Links linksTo(ServerSocket node) throws IOException {
        Links links = new Links(Schedule.NODES);
        HostPort address = new HostPort("127.0.0.1", node.getLocalPort());
        links.locate(new NodeConfig.Member("n1", address, address));
        return links;
    }

    private static Socket connect(Links links, String side, ServerSocket node) throws IOException {
        SocketAddress relay = links.transport(side).address("127.0.0.1", node.getLocalPort());
        return new Socket(LOOPBACK, ((InetSocketAddress) relay).getPort());
    }
}
