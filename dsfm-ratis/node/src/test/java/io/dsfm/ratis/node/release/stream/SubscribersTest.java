package io.dsfm.ratis.node.release.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stored.results.StoreLimits;
import io.dsfm.ratis.stream.Records;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What many subscribers get, what they cost, and how they share a node. */
final class SubscribersTest {

    private static final long MILLI = 1_000_000L;
    private static final long PLENTY = 1L << 40;
    private static final int RETAINED = 60_000;
    private static final ResultFilter OF_NOBODY = ResultFilter.ALL.forRecipient(Recipient.named("nobody"));
    private static final List<Recipient> RECIPIENTS =
            List.of(Recipient.named("ann"), Recipient.named("amy"), Recipient.named("bob"), new Recipient("", 2));

    private final ResultStore store = new ResultStore(new StoreLimits(RETAINED, 1 << 30, RETAINED, 0));
    private final Subscribers subscribers = new Subscribers(store);
    private final List<byte[]> records = new ArrayList<>();
    private final Random random = new Random(0);
    private long nowNanos = 1;
    /** How often a recipient's view has looked at a result. */
    private long looks;

    private final class Reader implements StreamSink {
        private final Caller caller;
        private final StreamView view;
        private final long from;
        private ByteString received = ByteString.EMPTY;
        private int messages;
        private long through;
        private long digest;
        private @Nullable StreamEnded ended;

        Reader(Caller caller, ResultFilter filter, @Nullable Predicate<String> actsFor, long from) {
            this.caller = caller;
            this.from = from;
            this.view = new StreamView(filter, actsFor, true, () -> {
                looks++;
                return List.of();
            });
        }

        boolean trySubscribe(long creditBytes) {
            Subscription subscription = new Subscription(1, this, view, from, null, creditBytes, Long.MAX_VALUE);
            boolean hasRoom = subscribers.tryMakeRoom(subscription);
            if (hasRoom) {
                subscribers.add(subscription);
            }
            return hasRoom;
        }

        /** What the plain filter passes of the results through a sequence. */
        ByteString expected(long last) {
            ByteString all = ByteString.EMPTY;
            for (long sequence = from; sequence <= last; sequence++) {
                byte[] wanted = view.apply(record(sequence));
                all = wanted == null ? all : all.concat(ByteString.copyFrom(wanted));
            }
            return all;
        }

        @Override
        public Caller subscriber() {
            return caller;
        }

        @Override
        public void onSubscribed(Subscribed subscribed) {}

        @Override
        public void onResults(long id, ByteString batch, long throughSequence, long chainDigest) {
            assertThat(throughSequence).isGreaterThan(through);
            received = received.concat(batch);
            messages++;
            through = throughSequence;
            digest = chainDigest;
        }

        @Override
        public void onEnded(StreamEnded end) {
            ended = end;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void everySubscriberGetsWhatItsFilterPasses(long seed) {
        random.setSeed(seed);
        List<Reader> readers = new ArrayList<>();
        for (int step = 0; step < 150; step++) {
            readers.add(randomReader());
            readers.get(step).trySubscribe(random.nextBoolean() ? PLENTY : random.nextInt(500));
            append(random.nextInt(8));
            subscribers.credit(readers.get(random.nextInt(readers.size())), 1, random.nextInt(5_000), PLENTY);
            turn(random.nextInt(100));
            if (step % 50 == 49) {
                readers.forEach(this::assertConsistent);
            }
        }
        append(10);
        readers.forEach(reader -> subscribers.credit(reader, 1, PLENTY, PLENTY));
        settle();

        readers.forEach(this::assertConsistent);
        assertThat(readers).allMatch(reader -> reader.through == store.last() && reader.ended == null);
    }

    private void assertConsistent(Reader reader) {
        assertThat(reader.received).isEqualTo(reader.expected(reader.through));
        if (reader.messages > 0) {
            assertThat(reader.digest).isEqualTo(reader.view.digest(record(reader.through)));
        }
    }

    private Reader randomReader() {
        Set<Integer> types = random.nextInt(10) == 0
                ? IntStream.range(2, 500).boxed().collect(Collectors.toSet())
                : random.ints(random.nextInt(3), 0, 5).boxed().collect(Collectors.toSet());
        Set<Long> clients = random.longs(random.nextInt(3), 0, 4).boxed().collect(Collectors.toSet());
        int kind = random.nextInt(3);
        ResultFilter filter =
                kind == 0 ? new ResultFilter(clients, types) : new ResultFilter(Set.of(), types, randomRecipient());
        Predicate<String> actsFor = kind == 2 ? name -> name.startsWith("a") : null;
        return new Reader(Caller.ANYBODY, filter, actsFor, Math.max(1, store.last() + 5 - random.nextInt(30)));
    }

    @Test
    void anIdleSubscriberCostsOneNoticeForABurstOfResults() {
        List<Reader> idle = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            idle.add(subscribe(new ResultFilter(Set.of(), Set.of(99), Recipient.named("ann"))));
            idle.add(subscribe(new ResultFilter(Set.of(), Set.of(99), new Recipient("", 1_000 + i))));
            idle.add(subscribe(new ResultFilter(Set.of(1_000L + i), Set.of())));
            idle.add(subscribe(new ResultFilter(Set.of(), Set.of(100 + i))));
            idle.add(subscribe(new ResultFilter(Set.of(1L), Set.of(100 + i))));
        }
        settle();

        for (int batch = 0; batch < 200; batch++) {
            append(25);
            turn(10);
        }
        assertThat(looks).isZero();
        settle();

        assertThat(idle).allMatch(reader -> reader.messages == 1 && reader.through == store.last());
    }

    @Test
    void theIndexFindsOnlyThoseThatAResultConcerns() {
        for (int i = 0; i < 2_000; i++) {
            Reader reader = randomReader();
            Subscription subscription = new Subscription(1, reader, reader.view, 1, null, 0, 0);
            FilterIndex index = new FilterIndex();
            index.add(subscription);
            append(1);
            byte[] record = record(store.last());

            if (reader.view.actsFor() == null
                    && reader.view.filter().eventTypes().size() < 10) {
                assertThat(index.find(record).isEmpty()).isEqualTo(reader.view.apply(record) == null);
            }
            index.remove(subscription);
            assertThat(index.find(record)).isEmpty();
        }
    }

    @Test
    void anIdleSubscriberStaysWithinTheRetainedResults() {
        append(RETAINED + 1);
        List<Reader> idle = IntStream.range(0, 1_000)
                .mapToObj(i -> subscribe(OF_NOBODY.withEventTypes(Set.of(99))))
                .toList();
        settle();

        for (int batch = 0; batch < 200; batch++) {
            append(400);
            turn(10);
            assertThat(idle).allMatch(reader -> Math.max(reader.from, reader.through) >= store.oldest());
        }
    }

    @Test
    void aGapEndsAnIdleSubscriptionAfterItsLastResult() {
        Reader idle = idleAfterTenResults();
        store.append(Records.record(20, 1, 0));
        settle();

        assertThat(idle.through).isEqualTo(10);
        assertThat(idle.ended.getReason()).isEqualTo(StreamEndReason.STREAM_TOO_OLD);
        assertThat(subscribers.count()).isZero();
    }

    @Test
    void aStallRedirectsAnIdleSubscriberAfterItsLastResult() {
        Reader idle = idleAfterTenResults();
        subscribers.serve(nowNanos, "stalled", () -> {});

        assertThat(idle.through).isEqualTo(10);
        assertThat(idle.ended.getResumeSequence()).isEqualTo(11);
    }

    @Test
    void aRevocationEndsAnIdleSubscriptionThatHasPassedIt() {
        Reader idle = idleAfterTenResults();
        subscribers.endFrom(10, StreamEndReason.STREAM_CONTRADICTED, "revoked");

        assertThat(idle.ended.getReason()).isEqualTo(StreamEndReason.STREAM_CONTRADICTED);
    }

    @Test
    void aRedirectByAnotherThreadFreesThePlaceOfAnIdleSubscription() {
        idleAfterTenResults();
        subscribers.redirectAll(1, "blocked");
        turn(0);

        assertThat(subscribers.count()).isZero();
    }

    private Reader idleAfterTenResults() {
        Reader idle = subscribe(OF_NOBODY.withEventTypes(Set.of(99)));
        turn(0);
        append(10);
        turn(0);
        assertThat(idle.messages).isZero();
        return idle;
    }

    @Test
    void oneCallerMayUseAllTheRoomUntilAnotherNeedsIt() {
        List<Reader> ofAnn = subscribeUntilRefused(named("ann"));
        assertThat(ofAnn).hasSize(1_024);

        assertThat(subscribeUntilRefused(named("bob"))).hasSize(512);
        assertThat(ofAnn)
                .filteredOn(reader -> reader.ended != null)
                .hasSize(512)
                .allMatch(reader -> reader.ended.getReason() == StreamEndReason.STREAM_TOO_MANY);
        assertThat(subscribeUntilRefused(named("ann"))).isEmpty();
        assertThat(subscribeUntilRefused(Caller.ANYBODY)).hasSize(341);
    }

    @Test
    void anonymousSubscribersAreNeverDisplaced() {
        assertThat(subscribeUntilRefused(Caller.ANYBODY)).hasSize(1_024);
        assertThat(subscribeUntilRefused(named("ann"))).isEmpty();
    }

    @Test
    void theSubscriptionsOfAnApiPortBelongToItsCallers() {
        Caller node = new Caller("n1", Set.of(Right.FOLLOW), "", "", "n1", null);
        subscribeUntilRefused(node);

        assertThat(new Reader(node, ResultFilter.ALL.forRecipient(Recipient.named("bob")), null, 1).trySubscribe(1))
                .isTrue();
    }

    @Test
    void theFollowersOnAnApiPortCannotLockOutOthers() {
        Caller node = new Caller("n1", Set.of(Right.FOLLOW), "", "", "n1", null);
        for (int i = 0; i < Subscribers.SUBSCRIPTIONS_MAX; i++) {
            new Reader(node, ResultFilter.ALL, null, 1).trySubscribe(PLENTY);
        }

        assertThat(new Reader(named("exporter"), ResultFilter.ALL, null, 1).trySubscribe(PLENTY))
                .isTrue();
    }

    @Test
    void theSubscriptionsOfAnApiPortWithoutTlsBelongToItsTokens() {
        for (int i = 0; i < 1_024; i++) {
            subscribe(ResultFilter.ALL.forRecipient(Recipient.named("token:ann")));
        }

        assertThat(subscribeUntilRefused(named("token:bob"))).hasSize(512);
    }

    @Test
    void oneCallersReadersOfTheStoreDoNotDelayAnothers() {
        append(10);
        List<Reader> ofAnn = subscribeUntilRefused(named("ann"));
        Reader bob = new Reader(named("bob"), OF_NOBODY, null, 1);
        bob.trySubscribe(PLENTY);
        turn(0);

        assertThat(bob.through).isEqualTo(10);
        assertThat(ofAnn).filteredOn(reader -> reader.through > 0).hasSize(8);
    }

    private static Caller named(String name) {
        return new Caller(name, Set.of(Right.SUBMIT), name);
    }

    private List<Reader> subscribeUntilRefused(Caller caller) {
        List<Reader> accepted = new ArrayList<>();
        while (true) {
            Reader reader = new Reader(caller, OF_NOBODY, null, 1);
            if (!reader.trySubscribe(PLENTY)) {
                return accepted;
            }
            accepted.add(reader);
        }
    }

    private Reader subscribe(ResultFilter filter) {
        Reader reader = new Reader(Caller.ANYBODY, filter, null, store.last() + 1);
        assertThat(reader.trySubscribe(PLENTY)).isTrue();
        return reader;
    }

    private void turn(long afterMillis) {
        nowNanos += afterMillis * MILLI;
        subscribers.serve(nowNanos, null, () -> {});
    }

    private void settle() {
        for (int i = 0; i < 200; i++) {
            turn(50);
        }
    }

    private byte[] record(long sequence) {
        return records.get((int) sequence - 1);
    }

    private Recipient randomRecipient() {
        return RECIPIENTS.get(random.nextInt(RECIPIENTS.size()));
    }

    /** Appends results of the clients 0 to 3, with events of the types 0 to 4 for every kind of audience. */
    private void append(int count) {
        Output output = new Output(1 << 10, Output.Timers.IGNORED);
        for (int i = 0; i < count; i++) {
            long sequence = store.last() + 1;
            byte[] payload = {(byte) sequence};
            output.begin(new CopiedContext(1, 1, 0, 1, "ann", false, 1));
            output.reply(payload);
            for (int left = random.nextInt(4); left > 0; left--) {
                int type = random.nextInt(5);
                switch (random.nextInt(6)) {
                    case 0 -> output.event(type, payload);
                    case 1 -> output.event(Audience.EVERYBODY, type, payload);
                    case 2 -> output.event(Audience.FOLLOWERS, type, payload);
                    default -> output.event(Audience.of(randomRecipient(), randomRecipient()), type, payload);
                }
            }
            records.add(OutcomeCodec.encode(Records.outcome(sequence, random.nextInt(4), output.end(), sequence)));
            store.append(record(sequence));
        }
    }
}
