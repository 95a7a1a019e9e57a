package io.dsfm.ratis.embedded;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.support.thread.Daemons;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LeadershipListenerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private record Call(EmbeddedNode node, boolean isGain, long term) {
        Call loss() {
            return new Call(node, false, term);
        }
    }

    private final BlockingQueue<Call> unread = new LinkedBlockingQueue<>();
    private final List<Call> history = new ArrayList<>();
    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final AtomicReference<Runnable> nextInput = new AtomicReference<>(() -> {});

    @TempDir
    private Path directory;

    @AfterEach
    void closeNodes() {
        nodes.forEach(EmbeddedNode::close);
    }

    private NodeBuilder group(int size, Consumer<Call> reaction) {
        NodeBuilder builder = EmbeddedNode.builder()
                .group("red")
                .dataDirectory(directory.resolve("${node}"))
                .variants(new Tally("plain", () -> nextInput.getAndSet(() -> {}).run()));
        List<Integer> ports = FreePorts.find(2 * size);
        for (int i = 0; i < size; i++) {
            builder.member("n" + (i + 1), "127.0.0.1:" + ports.get(2 * i), "127.0.0.1:" + ports.get(2 * i + 1));
        }
        Consumer<Call> recorded = call -> {
            unread.add(call);
            reaction.accept(call);
        };
        return builder.leadershipListener(new LeadershipListener() {
            @Override
            public void onLeadershipGained(EmbeddedNode node, long term) {
                recorded.accept(new Call(node, true, term));
            }

            @Override
            public void onLeadershipLost(EmbeddedNode node, long term) {
                recorded.accept(new Call(node, false, term));
            }
        });
    }

    private EmbeddedNode start(NodeBuilder builder, String name) throws Exception {
        EmbeddedNode node = builder.node(name).start();
        nodes.add(node);
        return node;
    }

    private Call next() throws InterruptedException {
        Call call = unread.poll(TIMEOUT.toSeconds(), SECONDS);
        assertThat(call).as("the call after %s", history).isNotNull();
        history.add(call);
        return call;
    }

    /** Skips other calls, since a busy machine can cause more elections. */
    private Call nextGainAfter(long term) throws InterruptedException {
        Call call = next();
        while (!call.isGain() || call.term() <= term || !call.node().isLeader()) {
            call = next();
        }
        return call;
    }

    private void awaitLoss(Call gain) throws InterruptedException {
        while (!history.contains(gain.loss())) {
            next();
        }
    }

    private static int submit(EmbeddedNode node) {
        try (GroupClient client = node.connect()) {
            return client.submit(new byte[1], TIMEOUT).join().reply()[0];
        }
    }

    @Test
    void followsTheLeaderThroughAShutdownALostQuorumAndANewElection() throws Exception {
        NodeBuilder builder = group(3, call -> {
            throw new IllegalStateException("injected");
        });
        for (String name : List.of("n1", "n2", "n3")) {
            start(builder, name);
        }
        Call first = nextGainAfter(0);
        assertThat(submit(first.node())).isEqualTo(1);

        first.node().close();
        assertThat(unread).as("delivered before close returns").contains(first.loss());
        Call second = nextGainAfter(first.term());
        assertThat(second.node()).isNotSameAs(first.node());

        nodes.stream().filter(node -> !node.equals(second.node())).forEach(EmbeddedNode::close);
        awaitLoss(second);
        assertThat(second.node().termination()).isNotDone();

        start(builder, first.node().config().node());
        Call third = nextGainAfter(second.term());
        assertThat(submit(third.node())).isEqualTo(2);

        closeNodes();
        unread.drainTo(history);
        assertThat(history.stream().filter(Call::isGain).map(Call::term)).doesNotHaveDuplicates();
        nodes.forEach(this::assertEachGainIsFollowedByItsLoss);
    }

    private void assertEachGainIsFollowedByItsLoss(EmbeddedNode node) {
        List<Call> own =
                history.stream().filter(call -> call.node().equals(node)).toList();
        List<Call> gains = own.stream().filter(Call::isGain).toList();
        assertThat(gains.stream().map(Call::term)).isSorted();
        assertThat(own)
                .isEqualTo(gains.stream()
                        .flatMap(gain -> List.of(gain, gain.loss()).stream())
                        .toList());
    }

    @Test
    void aBlockedListenerHoldsUpNeitherCallsNorTheStopOfAFailedNode() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        EmbeddedNode node = start(group(1, call -> unblocked.join()), "n1");
        Call gain = next();

        CompletableFuture<Thread> doomed = new CompletableFuture<>();
        nextInput.set(() -> doomed.complete(Daemons.named("doomed").newThread(() -> {
            throw new AssertionError("injected");
        })));
        assertThat(submit(node)).isEqualTo(1);
        doomed.join().start();
        assertThatThrownBy(() -> node.termination().get(60, SECONDS)).hasCauseInstanceOf(NodeFailedException.class);
        node.close(); // gives up waiting for the listener

        assertThat(unread).isEmpty();
        unblocked.complete(null);
        assertThat(next()).isEqualTo(gain.loss());
    }

    @Test
    void aListenerCanCallAndCloseItsNode() throws Exception {
        CompletableFuture<Integer> reply = new CompletableFuture<>();
        EmbeddedNode node = start(
                group(1, call -> {
                    if (call.isGain()) {
                        reply.complete(submit(call.node()));
                    }
                    call.node().close();
                }),
                "n1");

        assertThat(reply.get(60, SECONDS)).isEqualTo(1);
        assertThat(node.termination().get(60, SECONDS)).isNull();
        Call gain = next();
        assertThat(next()).isEqualTo(gain.loss());
    }
}
