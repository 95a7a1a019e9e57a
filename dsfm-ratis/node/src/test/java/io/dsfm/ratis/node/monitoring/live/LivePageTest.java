package io.dsfm.ratis.node.monitoring.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.ratis.proto.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which pages may listen to a node's events, and under which names. */
final class LivePageTest {

    private NodeConfig config;
    private HttpSite site;

    @BeforeEach
    void makeSite() throws Exception {
        config = NodeConfigReader.parse("""
                group: test
                node: n1
                data-directory: data
                application: ledger
                variants: [plain]
                members:
                  - {node: n1, raft-address: 'n1:7001', client-address: 'n1:8001', http-address: '127.0.0.1:9001'}
                  - {node: n2, raft-address: 'n2:7001', client-address: 'n2:8001', http-address: 'db_2:9001'}
                  - {node: n3, raft-address: 'n3:7001', client-address: 'n3:8001', http-address: 'n3:80'}
                """, Path.of("node.yaml"));
        site = new LivePage(
                        () -> config,
                        () -> CompletableFuture.completedFuture(Status.getDefaultInstance()),
                        List::of,
                        null)
                .site(Map.of());
    }

    @Test
    void anEventIsOneLineOfJsonWhateverTheApplicationWrites() {
        List<NodePoller> nodes = config.members().stream()
                .limit(2)
                .map(member -> new NodePoller(member, config.group(), null))
                .toList();
        Status self = Status.newBuilder()
                .setRole("LEADER")
                .setLastDivergenceInput("\"<b>\\\n\né\ud800")
                .build();

        assertThat(new String(
                        GroupJson.event(
                                config, nodes, self, List.of(), List.of(new ResultLine(7, "Open {\"a\": 1}", "{}"))),
                        UTF_8))
                .isEqualTo("""
                data: {"group":"test","application":"ledger","node":"n1","nodes":[\
                {"node":"n1","page":"http://127.0.0.1:9001","address":"n1:8001","role":"leader","ready":false,\
                "term":0,"appended":0,"executed":0,"committed":0,"released":0,"sequence":0,"sessions":0,\
                "clients":0,"uptime":0,"halted":false,"differences":0,"difference":"",\
                "input":"\\"<b>\\\\\\n\\né\\uD800","outputs":"","troubles":[],"times":[],"instances":[]},\
                {"node":"n2","page":"http://db_2:9001","address":"n2:8001","reason":"","pending":true}],\
                "results":[{"sequence":7,"input":"Open {\\"a\\": 1}","output":"{}"}]}

                """);
    }

    @Test
    void pagesOfTheGroupMayListen() {
        assertThat(site.mayListen())
                .accepts("http://localhost:9001", "http://127.0.0.1:9001", "http://db_2:9001", "http://N3")
                .rejects(
                        "",
                        "null",
                        "http://n1:9001",
                        "http://localhost:9002",
                        "https://localhost:9001",
                        "http://",
                        "://");
    }

    @Test
    void aNameThatIsNobodysIsNotOwn() {
        assertThat(site.isOwnHost())
                .accepts("localhost:9001", "10.1.2.3:9001", "[::1]:9001", "[fe80::1]", "db_2:9001", "n3")
                .rejects("elsewhere:9001", "1.2.3.4.elsewhere", "localhost.elsewhere", "");
    }
}
