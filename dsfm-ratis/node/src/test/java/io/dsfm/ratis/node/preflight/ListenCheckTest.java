package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.stored.directory.TestConfigs;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ListenCheckTest {

    @Test
    void namesEachAddressThatCannotBeListenedAt() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort raft = new HostPort("127.0.0.1", taken.getLocalPort());
            HostPort client = new HostPort("no-such-host.invalid", 8_001);

            assertThatThrownBy(() -> ListenCheck.check(config(raft, client)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("members[0].raft-address: cannot listen at " + raft)
                    .hasMessageContaining("members[0].client-address: cannot listen at " + client + " (unknown host)");
        }
    }

    @Test
    void tellsWhatTakesThePortForBrowsers() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort http = new HostPort("127.0.0.1", taken.getLocalPort());
            HostPort client = new HostPort("127.0.0.1", free.getLocalPort());
            free.close();

            assertThatThrownBy(() -> ListenCheck.check(config(new Member("n1", client, client, http))))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("members[0].http-address: cannot listen at " + http);
        }
    }

    @Test
    void namesAnApiPortThatIsInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort address = new HostPort("127.0.0.1", taken.getLocalPort());

            assertThatThrownBy(() -> ListenCheck.check(config(address, address).withApi(Api.at(address))))
                    .hasMessageContaining("api.address: cannot listen at " + address);
        }
    }

    @Test
    void leavesFreeAddressesFree() throws Exception {
        HostPort raft;
        HostPort client;
        try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            raft = new HostPort("127.0.0.1", first.getLocalPort());
            client = new HostPort("127.0.0.1", second.getLocalPort());
        }

        ListenCheck.check(config(raft, client));
        ListenCheck.check(config(raft, client));
    }

    private static NodeConfig config(HostPort raft, HostPort client) {
        return config(new Member("n1", raft, client));
    }

    private static NodeConfig config(Member self) {
        NodeConfig config = TestConfigs.config("g", "n1", "counter", List.of("fast"), Path.of("/var/lib/dsfm"));
        return new NodeConfig(
                config.group(),
                config.node(),
                config.dataDirectory(),
                List.of(self),
                config.application(),
                config.variants(),
                config.release(),
                config.arbiter(),
                config.timeouts(),
                config.limits(),
                config.snapshots(),
                config.sessions());
    }
}
