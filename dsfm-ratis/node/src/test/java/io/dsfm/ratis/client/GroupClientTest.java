package io.dsfm.ratis.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(60)
class GroupClientTest {

    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final FakeGroup group = new FakeGroup();
    private final FakeNode node = group.addNode().listen();
    private final GroupClient client =
            GroupClient.connect(new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, 5, 1_000, DEADLINE));

    @AfterEach
    void close() {
        client.close();
        group.close();
    }

    @Test
    void opensASessionAndAnswersOneInput() {
        assertThat(client.ready().join()).isZero();

        Result result = client.submit("hello".getBytes(UTF_8)).join();

        assertThat(result.requestNumber()).isEqualTo(1);
        assertThat(result.sequence()).isEqualTo(1);
        assertThat(result.reply()).isEqualTo("hello".getBytes(UTF_8));
        assertThat(result.events()).hasSize(1);
        assertThat(result.events().get(0).type()).isEqualTo(7);
    }

    @Test
    void executesTenThousandPipelinedInputsInOrder() {
        List<CompletableFuture<Result>> results = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            results.add(client.submit(("input " + i).getBytes(UTF_8)));
        }

        for (int i = 0; i < 10_000; i++) {
            Result result = results.get(i).join();
            assertThat(result.requestNumber()).isEqualTo(i + 1);
            assertThat(result.reply()).isEqualTo(("input " + i).getBytes(UTF_8));
        }
        assertThat(group.executed()).hasSize(10_000);
    }

    @Test
    void givesNoMoreThanTheWindow() {
        group.lead(null);
        for (int i = 0; i < 1_000; i++) {
            client.submit(new byte[1]);
        }

        assertThat(client.trySubmit(new byte[1])).isNull();
        assertThatThrownBy(client.submit(new byte[1], Duration.ofMillis(20))::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("window was full until the deadline");
    }

    @Test
    void givesItsSessionBackWhenItIsClosed() {
        client.submit(new byte[1]).join();

        client.close();

        FakeGroup.eventually(() -> !node.closedClients.isEmpty());
        assertThat(node.closedClients).containsExactly(5L);
    }

    @Test
    void givesASessionBackThatIsOpenedWhileItIsClosed() {
        for (long id = 100; id < 110; id++) {
            try (GroupClient brief =
                    GroupClient.connect(new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, id, 1, DEADLINE))) {
                brief.query(new byte[1]).join();
            }
            assertThat(node.closedClients).contains(id);
        }
    }

    @Test
    void refusesWhatIsNoInputInsteadOfWaitingForItsResult() {
        assertThatThrownBy(() -> client.submit(null))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("input");
        assertThatThrownBy(() -> client.submit(null, Release.GROUP)).hasMessage("input");
        assertThatThrownBy(() -> client.submit(new byte[1], (Release) null)).hasMessage("release");
        assertThatThrownBy(() -> client.trySubmit(null)).hasMessage("input");
        assertThatThrownBy(() -> client.query(null)).hasMessage("query");
        assertThat(client.submit(new byte[1]).join().requestNumber()).isEqualTo(1);
    }

    @Test
    void sendsNothingWhoseDeadlineHasPassed() {
        client.ready().join();

        for (Duration passed : List.of(Duration.ZERO, Duration.ofSeconds(-1), Duration.ofSeconds(Long.MIN_VALUE))) {
            assertThatThrownBy(client.submit(new byte[1], passed)::join)
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("deadline passed")
                    .hasMessageContaining("executed=no");
            assertThatThrownBy(client.query(new byte[1], passed)::join)
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("query deadline passed");
        }
        assertThat(client.submit(new byte[1]).join().sequence()).isEqualTo(1);
    }

    @Test
    void completesACallFromACallbackWhileTheWindowIsFull() {
        CompletableFuture<Result> chained = inCallback(() -> {
            for (int i = 0; i < 1_000; i++) {
                assertThat(client.trySubmit(new byte[1])).isNotNull();
            }
            assertThat(client.trySubmit(new byte[1])).isNull();
            return client.submit(new byte[1]);
        });

        assertThat(chained.join().requestNumber()).isEqualTo(1_001);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_100})
    void chainsThatFillTheWindowLetOtherThreadsIn(int chains) {
        AtomicBoolean isDone = new AtomicBoolean();
        inCallback(() -> {
                    for (int i = 0; i < chains; i++) {
                        submitUntil(isDone);
                    }
                    return completedFuture(true);
                })
                .join();

        CompletableFuture<Result> plain = client.submit(new byte[1]);
        isDone.set(true);

        assertThat(plain).succeedsWithin(DEADLINE);
    }

    private void submitUntil(AtomicBoolean isDone) {
        if (!isDone.get()) {
            var unused = client.submit(new byte[1]).thenRun(() -> submitUntil(isDone));
        }
    }

    @Test
    void refusesAWaitInACallback() {
        List<Supplier<CompletableFuture<?>>> calls = List.of(
                () -> client.submit(new byte[1]),
                () -> client.submit(new byte[1]).thenApply(Result::reply),
                () -> client.submit(new byte[1], Release.GROUP).released(),
                () -> client.query(new byte[1]),
                client::ready);

        CompletableFuture<Result> later = inCallback(() -> {
            for (var call : calls) {
                assertThatThrownBy(call.get()::join).isInstanceOf(IllegalStateException.class);
                assertThatThrownBy(call.get()::get).isInstanceOf(IllegalStateException.class);
            }
            return client.submit(new byte[1]);
        });

        assertThat(later).succeedsWithin(DEADLINE);
    }

    @Test
    void letsACallbackWaitForAnotherClient() {
        var options = new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, 6, 10, DEADLINE);
        try (GroupClient other = GroupClient.connect(options)) {
            assertThat(inCallback(
                            () -> completedFuture(other.submit(new byte[1]).join())))
                    .succeedsWithin(DEADLINE);
        }
    }

    @Test
    void endsAnIndirectWaitInACallbackAfterTheDeadline() {
        CompletableFuture<Void> blocked = inCallback(
                () -> completedFuture(CompletableFuture.allOf(client.submit(new byte[1], Duration.ofMillis(10)))
                        .join()));

        assertThat(blocked).failsWithin(DEADLINE).withThrowableThat().withMessageContaining("a callback blocked");
        assertThat(client.submit(new byte[1]).join().sequence()).isEqualTo(1);
    }

    @Test
    void keepsTheDeadlinesOfOtherThreadsWhileACallbackBlocks() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<CompletableFuture<?>> calls = new CompletableFuture<>();
        CompletableFuture<Object> blocked = inCallback(() -> {
            entered.complete(null);
            return completedFuture(calls.join().join());
        });
        entered.join();

        Duration brief = Duration.ofMillis(10);
        calls.complete(CompletableFuture.allOf(
                client.submit(new byte[1], brief),
                client.trySubmit(new byte[1], SubmitOptions.DEFAULT.withDeadline(brief)),
                client.query(new byte[1], brief)));

        assertThat(blocked).failsWithin(DEADLINE).withThrowableThat().withMessageContaining("a callback blocked");
        assertThat(client.submit(new byte[1]).join().sequence()).isEqualTo(1);
    }

    @Test
    void retriesDoNotDelayTheDeadlinesWhileACallbackBlocks() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        var unused = inCallback(() -> {
            entered.complete(null);
            return completedFuture(end.join());
        });
        entered.join();

        CompletableFuture<?>[] calls = new CompletableFuture<?>[1_000]; // the whole window
        for (int i = 0; i < calls.length; i++) {
            calls[i] = client.submit(new byte[1], Duration.ofMillis(10))
                    .handle((result, failure) -> client.submit(new byte[1]));
        }

        try {
            assertThat(CompletableFuture.allOf(calls)).succeedsWithin(DEADLINE.dividedBy(2));
        } finally {
            end.complete(null);
        }
    }

    private <T> CompletableFuture<T> inCallback(Supplier<CompletableFuture<T>> callback) {
        client.ready().join();
        group.lead(null); // an answer that is already there would run the callback on this thread
        CompletableFuture<T> result = client.query(new byte[1]).thenCompose(answer -> callback.get());
        group.lead(node);
        return result;
    }

    @Test
    void refusesAnInputThatIsTooLongAndGoesOn() {
        client.ready().join();

        assertThatThrownBy(client.submit(new byte[FakeNode.LIMITS.inputBytes() + 1])::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("input too long");
        assertThat(client.submit(new byte[FakeNode.LIMITS.inputBytes()]).join().requestNumber())
                .isEqualTo(1);
    }

    @Test
    void failsForGoodWhenItsSessionIsLost() {
        client.ready().join();
        group.expire(5);

        assertThatThrownBy(client.submit(new byte[1])::join).hasCauseInstanceOf(SessionLostException.class);
        assertThatThrownBy(client.submit(new byte[1])::join)
                .hasCauseInstanceOf(SessionLostException.class)
                .hasMessageContaining("session expired");
        assertThatThrownBy(client.ready()::join).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void isTurnedOutByAnotherProcessWithItsId() {
        client.submit(new byte[1]).join();
        try (GroupClient other =
                GroupClient.connect(new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, 5, 10, DEADLINE))) {
            assertThat(other.ready().join()).isEqualTo(1);

            assertThatThrownBy(client.submit(new byte[1])::join)
                    .hasCauseInstanceOf(SessionLostException.class)
                    .hasMessageContaining("taken over by another process: clientId=5");
            assertThat(other.submit(new byte[1]).join().requestNumber()).isEqualTo(2);
        }
    }

    @Test
    void answersQueries() {
        assertThat(client.query(new byte[] {1, 2}).join()).containsExactly(1, 2);
    }

    @Test
    void keepsAnIdleSessionAlive() throws InterruptedException {
        client.ready().join();

        assertThat(node.keptAlive.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void failsWhatIsUnansweredWhenItIsClosed() {
        group.lead(null);
        // The shared client may have opened its session already.
        GroupClient waiting =
                GroupClient.connect(new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, 6, 10, DEADLINE));
        CompletableFuture<Result> result = waiting.submit(new byte[1]);
        CompletableFuture<byte[]> answer = waiting.query(new byte[1]);
        CompletableFuture<Long> ready = waiting.ready();

        waiting.close();

        assertThat(List.of(result, answer, ready)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThatThrownBy(waiting.submit(new byte[1])::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("client is closed");
    }

    @Test
    void tellsWhatItFoundWhenTheDeadlinePasses() {
        HostPort unreachable = new HostPort("127.0.0.1", FreePorts.find(1).get(0));
        try (GroupClient lost = GroupClient.connect(
                new ClientOptions(List.of(unreachable), FakeGroup.NAME, 6, 10, Duration.ofMillis(300)))) {
            FakeGroup.eventually(() -> lost.ready()
                    .handle((last, failure) -> String.valueOf(failure))
                    .join()
                    .contains("lastFailure=" + unreachable));
            assertThatThrownBy(lost.ready()::join)
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("lastFailure=" + unreachable);
            assertThatThrownBy(lost.submit(new byte[1])::join)
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("leader=none");
        }
    }

    @Test
    void failsAtOnceWhenAllNodesAreOfAnotherGroup() {
        HostPort second = group.addNode().listen().hostPort();
        try (GroupClient strange = GroupClient.connect(
                new ClientOptions(List.of(node.hostPort(), second), "strange", 6, 10, Duration.ofHours(1)))) {
            List<Supplier<CompletableFuture<?>>> requests =
                    List.of(strange::ready, () -> strange.submit(new byte[1]), () -> strange.query(new byte[1]));
            for (int time = 0; time < 2; time++) { // also what is asked later
                for (Supplier<CompletableFuture<?>> request : requests) {
                    assertThatThrownBy(request.get()::join)
                            .hasCauseInstanceOf(RefusedException.class)
                            .hasMessageContaining(
                                    "node belongs to another group: group=strange, accepted: " + FakeGroup.NAME);
                }
            }
        }
    }
}
