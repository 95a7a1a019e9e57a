package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.Subscribed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that cannot continue its result stream redirects its subscribers. */
@Tag("slow")
@Timeout(120)
final class StalledStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @TempDir
    private Path directory;

    @Test
    void aSubscriberLeavesAFollowerThatStopsExecuting() throws Exception {
        LedgerMachine.gate = new CountDownLatch(1);
        try (TestGroup group = start("broken");
                GroupClient client = group.client();
                ResultStream stream = subscribeAtN3(group)) {
            try {
                client.submit(input("wait")).join();

                assertThat(stream.take(TIMEOUT))
                        .as("a result from another node")
                        .isNotNull();
            } finally {
                LedgerMachine.gate.countDown();
            }
        }
    }

    @Test
    void aSubscriberLeavesANodeWhoseStreamThreadIsBlocked() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestGroup group = start("plain");
                GroupClient client = group.client();
                ResultStream stream = subscribeAtN3(group)) {
            try {
                block(group.node("n3").parts().execution().stream(), unblocked);
                client.submit(input("one")).join();

                assertThat(stream.take(TIMEOUT))
                        .as("a result from another node")
                        .isNotNull();
            } finally {
                unblocked.complete(null);
            }
        }
    }

    @Test
    void aCutOffNodeDoesNotHideThatTheOthersHaveDroppedTheResults() throws Exception {
        NodeConfig.Stream briefly = new NodeConfig.Stream(4, 1 << 20, 0, 0, TIMEOUT);
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(briefly)
                .start()) {
            group.lead("n1");
            group.awaitCaughtUp();
            group.isolate("n3");
            try (GroupClient client = group.clientOf("n1")) {
                TestGroup.eventually(
                        "the first result is dropped",
                        () -> client.submit(input("next")).join().sequence() > 0
                                && Stream.of("n1", "n2")
                                        .allMatch(node -> group.node(node).parts().execution().stream()
                                                        .oldest()
                                                > 1));
            }
            TestGroup.eventually(
                    "n3 misses its leader",
                    () -> group.node("n3").parts().group().catchUp().leaderId() == null);

            try (ResultStream stream = subscribeAtN3(group)) {
                assertThatThrownBy(() -> stream.take(TIMEOUT), "the end of the stream")
                        .hasMessageContaining("TOO_OLD");
            }
            group.heal();
        }
    }

    @Test
    void anElectionRedirectsNobody() throws Exception {
        try (TestGroup group = start("plain");
                GroupClient client = group.client()) {
            RawStream stream = RawStream.subscribe(group.config("n3").self().clientAddress(), 1);
            assertThat(stream.isConfirmed()).isTrue();

            group.lead("n3");
            group.lead("n2");
            client.submit(input("one")).join();

            assertThat(stream.next().sequence()).isEqualTo(1);
        }
    }

    private TestGroup start(String variantOfN3) throws Exception {
        TestGroup group = new TestGroup(directory, "plain", "plain", variantOfN3).start();
        group.lead("n1");
        TestGroup.eventually("n3 is ready", () -> group.node("n3").isReady());
        return group;
    }

    private static ResultStream subscribeAtN3(TestGroup group) {
        ResultStream stream = ResultStream.open(
                StreamOptions.builder(List.of(group.config("n3").self().clientAddress()))
                        .from(1)
                        .build());
        TestGroup.eventually(
                "n3 has the subscriber", () -> group.status("n3").getMetricsOrThrow("stream.subscribers") == 1);
        return stream;
    }

    /** Holds the stream thread, as a hung disk does. */
    private static void block(StreamAgent stream, CompletableFuture<Void> until) {
        Subscribe invalid = Subscribe.newBuilder().setFromSequence(-1).build();
        stream.subscribe(invalid, new StreamSink() {
            @Override
            public void onSubscribed(Subscribed subscribed) {}

            @Override
            public void onResults(long id, ByteString records, long throughSequence, long chainDigest) {}

            @Override
            public void onEnded(StreamEnded ended) {
                until.join();
            }
        });
    }
}
