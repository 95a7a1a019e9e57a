package io.dsfm.ratis.node.calls;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.node.calls.Routes.Failure;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Calls.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The courier's decisions. The test plays both groups, and turns the clock. */
final class CourierTest {

    private static final long OWN_HISTORY = 11;
    private static final long PEER_HISTORY = 22;
    private static final Failure TIMEOUT = new Failure(Failure.Kind.OTHER, "deadline passed");
    private static final Failure DENIED = new Failure(Failure.Kind.DENIED, "not permitted");

    private record Asked<R>(R request, Routes.Answer<Receipt> answer) {}

    private final Deque<Asked<Calls.Call>> calls = new ArrayDeque<>();
    private final Deque<Asked<Calls.Reply>> replies = new ArrayDeque<>();
    /** The reads, whose answers are due. */
    private final Deque<Runnable> reads = new ArrayDeque<>();

    private final Deque<Routes.Answer<Calls.Description>> foundings = new ArrayDeque<>();
    private final World world = new World();
    private Courier courier = new Courier(true, world, world, () -> world.nowNanos);

    /** The node, and the committed state of its service, which has one pair. */
    private final class World implements Courier.Node, Routes {
        long nowNanos = Long.MAX_VALUE - SECONDS.toNanos(30); // the clock may wrap around
        long sequence;
        int readCount;
        boolean isShard;
        boolean isKnownAsFounded;

        @Nullable
        Failure readFailure;

        String name = "";
        long history;
        long peerHistory;
        long sent;
        long settled;
        String stopped = "";
        ByteString request = ByteString.EMPTY;

        @Override
        public String group() {
            return "own";
        }

        @Override
        public boolean isShard() {
            return isShard;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public @Nullable String whyUnsupported() {
            return null;
        }

        @Override
        public void onFounded() {
            isKnownAsFounded = true;
        }

        @Override
        public void read(Calls.OutboxRequest asked, Answer<Calls.Pairs> answer) {
            readCount++;
            reads.add(() -> answer.onDone(readFailure == null ? outbox(asked) : null, readFailure));
        }

        private Calls.Pairs outbox(Calls.OutboxRequest asked) {
            Calls.Pairs.Builder pairs = Calls.Pairs.newBuilder().setName(name).setHistory(history);
            boolean isListed = asked.getAll() || asked.getReadsCount() > 0 || sent > settled || !stopped.isEmpty();
            if (history != 0 && isListed) {
                Calls.Pair.Builder pair = pairs.addPairsBuilder()
                        .setPeer("peer")
                        .setPeerHistory(peerHistory)
                        .setStopped(stopped)
                        .setPendingCalls(sent - settled);
                pair.addSentBuilder().setStream(history).setSentThrough(sent).setSettledThrough(settled);
                for (Calls.OutboxRequest.Read read : asked.getReadsList()) {
                    long after = Math.max(read.getAfter(), settled);
                    for (long number = after + 1; number <= Math.min(sent, after + read.getCallsMax()); number++) {
                        pair.addItemsBuilder()
                                .setStream(history)
                                .setNumber(number)
                                .setRequest(request);
                    }
                }
            }
            return pairs.build();
        }

        @Override
        public void found(Answer<Calls.Description> answer) {
            foundings.add(answer);
        }

        @Override
        public void reply(Calls.Reply reply, Answer<Receipt> answer) {
            replies.add(new Asked<>(reply, answer));
        }

        @Override
        public void call(Calls.Call call, Answer<Receipt> answer) {
            calls.add(new Asked<>(call, answer));
        }

        @Override
        public boolean hasAddress(String peer) {
            return true;
        }
    }

    /** Runs the courier as its agent does, and answers its reads. */
    private void pass(long nanos) {
        long leftNanos = nanos;
        while (true) {
            long waitNanos = courier.doWork();
            if (!reads.isEmpty()) {
                reads.remove().run();
            } else if (waitNanos > leftNanos) {
                world.nowNanos += leftNanos;
                return;
            } else {
                world.nowNanos += waitNanos;
                leftNanos -= waitNanos;
            }
        }
    }

    private void passOnePause() {
        pass(Courier.PAUSE_NANOS_MAX + Courier.PAUSE_NANOS_MIN);
    }

    private void send(int count) {
        world.history = world.history == 0 ? OWN_HISTORY : world.history;
        world.sent += count;
        world.sequence++;
        passOnePause();
    }

    private void commitFounding() {
        world.name = "own";
        world.sequence++;
        Calls.Description.Builder description = Calls.Description.newBuilder();
        description.getFoundedBuilder().setName(world.name);
        foundings.remove().onDone(description.build(), null);
        passOnePause();
    }

    private static Receipt receipt(Receipt.Kind kind) {
        return Receipt.newBuilder()
                .setKind(kind)
                .setReceiverHistory(PEER_HISTORY)
                .build();
    }

    private void answerCalls(Receipt receipt) {
        while (!calls.isEmpty()) {
            calls.remove().answer().onDone(receipt, null);
        }
    }

    private void commitReplies() {
        while (!replies.isEmpty()) {
            Asked<Calls.Reply> reply = replies.remove();
            world.peerHistory = reply.request().getReceipt().getReceiverHistory();
            if (reply.request().getItem().getNumber() == world.settled + 1) {
                world.settled++;
            }
            world.sequence++;
            reply.answer()
                    .onDone(
                            Receipt.newBuilder()
                                    .setReceivedThrough(world.settled)
                                    .build(),
                            null);
        }
        passOnePause();
    }

    private void acceptAll() {
        answerCalls(receipt(Receipt.Kind.DONE));
        commitReplies();
    }

    private void startDelivering(int count) {
        send(count);
        commitFounding();
        acceptAll();
    }

    private List<Long> numbersInFlight() {
        return calls.stream().map(call -> call.request().getItem().getNumber()).toList();
    }

    @Test
    void anIdleServiceIsNotReadAndABusyOneWithoutCallsRarely() {
        pass(SECONDS.toNanos(100));
        assertThat(world.readCount).isZero();

        for (int millis = 0; millis < 1_000; millis++) {
            world.sequence++;
            pass(1_000_000);
        }
        pass(SECONDS.toNanos(100));

        assertThat(world.readCount).isBetween(5, 7);
        assertThat(foundings).isEmpty();
        assertThat(courier.doWork()).isEqualTo(Long.MAX_VALUE);
        assertThat(courier.awaitedSequence()).isEqualTo(world.sequence);
    }

    @Test
    void anOlderServiceLibraryIsAskedOnce() {
        world.readFailure = new Failure(Failure.Kind.UNIMPLEMENTED, "");

        send(0);
        send(0);
        pass(SECONDS.toNanos(100));

        assertThat(world.readCount).isOne();
    }

    @Test
    void readsThatKeepFailingAreLoggedOnceWithTheirCause() {
        startDelivering(1);
        try (LoggedLines log = new LoggedLines(Courier.class, Level.WARN)) {
            for (int i = 0; i < 5; i++) {
                world.readFailure = TIMEOUT;
                send(0);
                world.readFailure = null;
                pass(SECONDS.toNanos(5));
            }
            assertThat(log.lines()).as("after single failures").isEmpty();

            world.readFailure = TIMEOUT;
            send(1);
            pass(SECONDS.toNanos(30));

            assertThat(log.lines()).singleElement().asString().contains("outbox", "group=own", "deadline passed");
        }
    }

    @Test
    void aFollowerOnlyFindsOutThatTheGroupIsFounded() {
        courier = new Courier(false, world, world, () -> world.nowNanos);
        send(1);
        assertThat(world.isKnownAsFounded).isFalse();

        world.name = "own";
        for (int i = 0; i < 3; i++) {
            send(1);
            pass(Courier.SLOW_NANOS);
        }

        assertThat(world.isKnownAsFounded).isTrue();
        assertThat(world.readCount).isEqualTo(2);
        assertThat(foundings).isEmpty();
        assertThat(calls).isEmpty();
    }

    @Test
    void aShardIsNotFoundedByItsCourier() {
        world.isShard = true;

        send(1);

        assertThat(foundings).isEmpty();
    }

    @Test
    void aRestoredGroupGreetsWithTheHistoryIdThatItsFirstInputHasGivenIt() {
        world.name = "own";
        send(1);
        assertThat(calls).isEmpty();

        world.history = OWN_HISTORY + 1;
        commitFounding();

        assertThat(calls).extracting(call -> call.request().getSenderHistory()).containsExactly(OWN_HISTORY + 1);
    }

    @Test
    void noCallIsSentBeforeThePeersHistoryIdIsCommitted() {
        send(2);
        commitFounding();
        assertThat(numbersInFlight()).containsExactly(0L);

        answerCalls(receipt(Receipt.Kind.DONE));
        passOnePause();
        assertThat(calls).isEmpty();

        commitReplies();
        assertThat(numbersInFlight()).containsExactly(1L, 2L);
        assertThat(calls).allMatch(call -> call.request().getReceiverHistory() == PEER_HISTORY);
    }

    @Test
    void theWindowIsBoundedUntilRepliesAreCommitted() {
        int first = (int) (Delivery.WINDOW_BYTES / Delivery.FIRST_RESPONSE_BYTES);
        startDelivering(first + Delivery.WINDOW_CALLS + 1);
        assertThat(calls).hasSize(first);
        acceptAll();
        assertThat(calls).hasSize(Delivery.WINDOW_CALLS);

        answerCalls(receipt(Receipt.Kind.DONE));
        passOnePause();
        assertThat(calls).isEmpty();

        commitReplies();
        assertThat(numbersInFlight()).containsExactly(world.sent);
        assertThat(calls.element().request().getSettledThrough()).isEqualTo(world.sent - 1);
    }

    @Test
    void largeCallsFillTheWindowSooner() {
        world.request = ByteString.copyFrom(new byte[16 << 10]);

        startDelivering(Delivery.WINDOW_CALLS);

        assertThat(calls).hasSize((int) (Delivery.WINDOW_BYTES / world.request.size()));
    }

    @Test
    void soDoLargeResponses() {
        startDelivering(Delivery.WINDOW_CALLS);
        Receipt.Builder large = receipt(Receipt.Kind.DONE).toBuilder();
        large.getOutcomeBuilder().setResponse(ByteString.copyFrom(new byte[16 << 10]));

        answerCalls(large.build());
        commitReplies();

        assertThat(calls).hasSize((int) (Delivery.WINDOW_BYTES / (16 << 10)));
    }

    @Test
    void receiptsArePassedOnInOrder() {
        startDelivering(2);

        calls.removeLast().answer().onDone(receipt(Receipt.Kind.FORGOTTEN), null);
        assertThat(replies).isEmpty();
        answerCalls(receipt(Receipt.Kind.DONE));

        assertThat(replies)
                .extracting(reply -> reply.request().getItem().getNumber())
                .containsExactly(1L, 2L);
    }

    @Test
    void afterAFailureItGreetsAndTriesTheOldestCallAloneBeforeTheRest() {
        startDelivering(4);
        calls.remove().answer().onDone(receipt(Receipt.Kind.DONE), null);
        calls.remove().answer().onDone(null, TIMEOUT);
        acceptAll();
        assertThat(world.settled).isOne();
        assertThat(courier.pairs()).extracting(PairStatus::waiting).containsExactly(TIMEOUT.message());

        List<List<Long>> rounds = new ArrayList<>();
        while (!calls.isEmpty()) {
            rounds.add(numbersInFlight());
            acceptAll();
        }

        assertThat(rounds).containsExactly(List.of(0L), List.of(2L), List.of(3L, 4L));
        assertThat(courier.pairs()).extracting(PairStatus::waiting).containsExactly("");
    }

    @Test
    void aPeerThatKeepsFailingIsTriedEverMoreRarelyButEveryFewSeconds() {
        send(1);
        commitFounding();
        int attempts = 0;

        for (int millis = 0; millis < 100_000; millis += 10) {
            if (!calls.isEmpty()) {
                attempts++;
                calls.remove().answer().onDone(null, TIMEOUT);
            }
            pass(10_000_000);
        }

        assertThat(attempts).isBetween(50, 60);
    }

    @Test
    void aDeniedCallIsSentAgainForThePeerToRejectIt() {
        startDelivering(3);
        calls.remove().answer().onDone(null, DENIED);
        calls.remove().answer().onDone(receipt(Receipt.Kind.RETRY), null);
        calls.remove().answer().onDone(null, DENIED);
        passOnePause();

        assertThat(replies).isEmpty();
        assertThat(calls)
                .extracting(call -> call.request().getDenial())
                .containsExactly(DENIED.message(), "", DENIED.message());
    }

    @Test
    void aDeniedSessionRejectsNoCallOnceThePermissionsAreCorrected() {
        startDelivering(1);
        for (int i = 0; i < 2; i++) {
            calls.remove().answer().onDone(null, DENIED);
            passOnePause();
        }
        assertThat(numbersInFlight()).containsExactly(0L);

        acceptAll();

        assertThat(calls).extracting(call -> call.request().getDenial()).containsExactly("");
    }

    @Test
    void anIdlePairGreetsUntilThePeerHasDiscardedItsRepliesAndThenRarely() {
        startDelivering(3);
        acceptAll();

        pass(Delivery.IDLE_NANOS);
        assertThat(calls).extracting(call -> call.request().getSettledThrough()).containsExactly(3L);
        answerCalls(receipt(Receipt.Kind.DONE).toBuilder().setDetail("more").build());
        passOnePause();
        assertThat(numbersInFlight()).containsExactly(0L);
        answerCalls(receipt(Receipt.Kind.DONE));

        pass(Delivery.GREETING_INTERVAL_NANOS - 1);
        assertThat(calls).isEmpty();
        pass(1);
        assertThat(numbersInFlight()).containsExactly(0L);
        assertThat(replies).isEmpty();
    }

    @Test
    void aReadFromASlowerInstanceSettlesNothing() {
        send(2);
        commitFounding();
        world.sent = 0;
        send(0);

        calls.remove().answer().onDone(null, TIMEOUT);
        passOnePause();

        assertThat(calls).extracting(call -> call.request().getSettledThrough()).containsExactly(0L);
    }

    @Test
    void aStoppedPairTellsItsPeerOnceAndSendsAgainWhenItIsContinued() {
        startDelivering(1);
        acceptAll();
        world.stopped = "restored";

        send(1);
        assertThat(numbersInFlight()).containsExactly(0L);
        answerCalls(receipt(Receipt.Kind.STOPPED));
        pass(Delivery.GREETING_INTERVAL_NANOS / 2);
        assertThat(calls).isEmpty();

        world.stopped = "";
        send(0);
        acceptAll();
        assertThat(numbersInFlight()).containsExactly(2L);
    }
}
