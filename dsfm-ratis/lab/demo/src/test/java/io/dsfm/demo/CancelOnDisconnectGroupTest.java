package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.sample.matching.disconnect.DisconnectProvider;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sample's cancel-on-disconnect on three real nodes. The sample's own module cannot start any. */
@Tag("slow")
@Timeout(180)
final class CancelOnDisconnectGroupTest {

    private static final TextFormat TEXT = new DisconnectProvider().textFormat();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int NODES = 3;

    private final List<EmbeddedNode> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(EmbeddedNode::close);
    }

    @Test
    void cancelsOnlyTheSilentTradersOrdersAcrossALeaderChange(@TempDir Path directory) throws Exception {
        startNodes(directory);
        try (GroupClient live = connect();
                GroupClient silent = connect();
                ResultStream stream = ResultStream.open(
                        StreamOptions.builder(addresses()).from(1).build())) {
            send(live, "add-symbol 1 AAPL");
            send(live, "buy 1 1 10@400");
            assertThat(send(live, "heartbeat 600000")).isEqualTo("started");
            send(silent, "buy 1 1 10@500");
            send(silent, "heartbeat 300");

            nodes.stream().filter(EmbeddedNode::isLeader).findFirst().ifPresent(EmbeddedNode::close);
            StreamResult result = stream.take();
            while (result.clientId() != InputContext.NO_CLIENT
                    || result.events().isEmpty()) {
                result = stream.take();
            }

            byte[] answer = live.query(TEXT.parseQuery("depth 1 10")).join();
            assertThat(((Answer.Depth) Answer.decode(ByteBuffer.wrap(answer))).bids())
                    .containsExactly(new Answer.Level(400, 10, 1));
            assertThat(send(live, "heartbeat 600000")).isEqualTo("renewed");
            assertThat(send(silent, "heartbeat 300")).isEqualTo("started");
        }
    }

    private void startNodes(Path directory) throws Exception {
        List<Integer> ports = FreePorts.find(2 * NODES);
        for (int i = 0; i < NODES; i++) {
            var builder = EmbeddedNode.builder()
                    .group("exchange")
                    .node("n" + i)
                    .dataDirectory(directory.resolve("n" + i))
                    .variants(new DisconnectProvider());
            for (int member = 0; member < NODES; member++) {
                builder.member(
                        "n" + member, "127.0.0.1:" + ports.get(member), "127.0.0.1:" + ports.get(NODES + member));
            }
            nodes.add(builder.start());
        }
        for (EmbeddedNode node : nodes) {
            node.awaitReady(TIMEOUT);
        }
    }

    private List<HostPort> addresses() {
        return nodes.stream().map(node -> node.config().self().clientAddress()).toList();
    }

    private GroupClient connect() {
        return GroupClient.connect(
                ClientOptions.builder(addresses()).deadline(TIMEOUT).build());
    }

    private static String send(GroupClient trader, String command) {
        return TEXT.formatReply(
                ByteBuffer.wrap(trader.submit(TEXT.parseInput(command)).join().reply()));
    }
}
