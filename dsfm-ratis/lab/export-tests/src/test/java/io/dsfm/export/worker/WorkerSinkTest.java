package io.dsfm.export.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Position;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.JdbcSink;
import io.dsfm.export.system.shop.OrderId;
import io.dsfm.export.system.shop.ShopProto;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.service.wire.Envelope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a worker stores, and what its successor makes of it. Every result has two equal events. */
@Timeout(180)
final class WorkerSinkTest {

    private static final ServiceCodec CODEC = ServiceCodec.of(ShopProto.class);

    @TempDir
    private Path directory;

    private int workers;

    /** A worker without threads, which takes over when it is created. */
    private final class Life {
        final Backlog backlog = new Backlog(1);
        final String id = Integer.toString(10_000_000 + workers++);
        final WorkerSink sink;

        Life(String name, boolean isSql) throws SinkException {
            Sink store = isSql
                    ? JdbcSink.builder(() -> DriverManager.getConnection("jdbc:h2:mem:" + directory.getFileName()))
                            .readModel("pay", (connection, results) -> {})
                    : new FileStore(directory, "position");
            sink = new WorkerSink(
                    name,
                    store,
                    isSql ? WorkerSink.OWNER_CHARS_MAX : Integer.MAX_VALUE,
                    0,
                    backlog,
                    builder(name)::tasks);
            sink.fence();
            save();
        }

        /** Reads up to a sequence, and returns the sequences that caused calls. */
        List<Long> work(String groupId, long millis, long through, LongPredicate finishes) throws SinkException {
            var results = LongStream.rangeClosed(backlog.head().sequence() + 1, through)
                    .mapToObj(sequence -> result(sequence, millis))
                    .toList();
            sink.write(results, new Checkpoint(new Position(groupId, through, through), id, 1));
            var tasks = backlog.pending();
            var called = tasks.stream()
                    .map(task -> task.before.sequence() + 1)
                    .distinct()
                    .toList();
            var finished = Set.copyOf(called.stream().filter(finishes::test).toList());
            tasks.stream()
                    .filter(task -> finished.contains(task.before.sequence() + 1))
                    .forEach(task -> backlog.onFinished(task, true));
            save();
            return called;
        }

        void save() throws SinkException {
            sink.write(List.of(), new Checkpoint(null, id, 1));
        }
    }

    @Test
    void pinsTheStoredFormatAndTheKey() throws Exception {
        new Life("pay", false).work("g", 36, 50, sequence -> sequence != 3 && sequence != 10);

        assertThat(Files.readString(directory.resolve("position")))
                .isEqualTo(
                        "format=1 revision=1 groupId=g sequence=2 chainDigest=2 owner=w1 2dgo 10000000 1 10 2v 1 6 1 14\n");
        assertThat(builder("pay").tasks("g", result(1, 1)).get(0).key)
                .isEqualTo("50bb4c76-4020-3d1e-8cce-09e765614792");
    }

    @Test
    void keysDifferByEventWorkerGroupAndRestore() {
        assertThat(Stream.of(
                                builder("pay").tasks("g", result(1, 1)),
                                builder("pay").tasks("g", result(2, 1)),
                                builder("mail").tasks("g", result(1, 1)),
                                builder("pay").tasks("h", result(1, 1)),
                                builder("pay").tasks("g", result(1, 2)))
                        .flatMap(List::stream)
                        .map(task -> task.key))
                .hasSize(10)
                .doesNotHaveDuplicates();
    }

    @Test
    void eventsWithOneBusinessKeyTakeTurnsAndKeepTheirOwnAnswerKeys() throws Exception {
        Backlog backlog = new Backlog(4);
        backlog.onLease(System.nanoTime() + Long.MAX_VALUE / 2);
        var same = builder("pay").key(event -> "payout-1").tasks("g", result(1, 1));
        var other = builder("pay").key(event -> "payout-2").tasks("g", result(2, 1));
        backlog.add(new Position("g", 1, 1), same);
        backlog.add(new Position("g", 2, 2), other);

        assertThat(List.of(backlog.take(), backlog.take())).containsExactly(same.get(0), other.get(0));
        backlog.onFailed(same.get(0), new IllegalStateException());
        backlog.onFinished(other.get(0), true);
        assertThat(backlog.take()).isSameAs(other.get(1));
        backlog.retry(same.get(0));
        backlog.onFinished(backlog.take(), true);
        assertThat(backlog.take()).isSameAs(same.get(1));
        assertThat(same).map(task -> task.key).doesNotHaveDuplicates().doesNotContain("payout-1");
    }

    @Test
    void repeatsOfAFailingRequestDoNotFillTheBacklog() {
        Backlog backlog = new Backlog(4);
        for (int sequence = 1; sequence <= 20_000; sequence++) {
            var tasks = builder("pay").key(event -> "payout-1").tasks("g", result(sequence, 1));
            backlog.add(new Position("g", sequence, sequence), tasks.subList(0, 1));
        }

        assertThat(backlog.pending()).hasSize(2);
    }

    @Test
    void anEventWithoutABusinessKeyFailsWithoutACall() {
        List<Function<OrderId, String>> mistakes =
                List.of(event -> null, event -> " ", event -> List.<String>of().get(0));

        assertThat(mistakes)
                .allSatisfy(mistake -> assertThatThrownBy(builder("pay")
                                .key(mistake)
                                .tasks("g", result(1, 1))
                                .get(0)
                                .call::call)
                        .hasMessageContaining("no business key"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noSeriesOfRestartsLosesAnEvent(boolean isSql) throws Exception {
        Random random = new Random(1);
        Set<Long> finished = new HashSet<>();
        for (int life = 0; life < 30; life++) {
            long through = random.nextInt(2_000); // often before the end of what was inherited
            var open = LongStream.rangeClosed(1, through)
                    .boxed()
                    .filter(sequence -> !finished.contains(sequence))
                    .toList();

            var called = new Life("pay", isSql)
                    .work(
                            "0123456789abcdef",
                            1,
                            through,
                            sequence ->
                                    finished.contains(sequence) || (random.nextInt(3) == 0 && finished.add(sequence)));

            assertThat(isSql ? called.stream().filter(open::contains).toList() : called)
                    .isEqualTo(open);
        }
    }

    @Test
    void finishedRunsApplyOnlyToTheirOwnHistory() throws Exception {
        LongPredicate finishes = sequence -> sequence != 1;
        new Life("pay", true).work("g", 1, 100, finishes);

        assertThat(new Life("pay", true).work("g", 1, 100, finishes)).containsExactly(1L);
        assertThat(new Life("pay", true).work("g", 2, 100, finishes)).hasSize(100);
        assertThat(new Life("pay", true).work("h", 1, 100, finishes)).hasSize(100);
    }

    @Test
    void keepsTheBacklogThroughAnOutageUnlessAnotherWorkerHasWritten() throws Exception {
        Life first = new Life("pay", false);
        first.work("g", 1, 5, sequence -> false);
        first.sink.disconnect();

        assertThat(first.sink.fence()).isEqualTo(new Checkpoint(new Position("g", 5, 5), first.id, 1));
        assertThat(first.backlog.pending()).hasSize(10);
        first.save();

        new Life("pay", false).save();

        assertThatThrownBy(first::save).hasMessageContaining("another worker has written");
        first.sink.read();
        assertThat(first.backlog.pending()).isEmpty();
    }

    @Test
    void refusesAForeignOrDamagedPosition() throws Exception {
        new Life("pay", false).save();
        assertThatThrownBy(() -> new Life("mail", false)).hasMessageContaining("a worker of another name");

        Files.writeString(directory.resolve("position"), "");
        assertThatThrownBy(() -> new Life("pay", false)).hasMessageContaining("damaged");
    }

    private static Worker.Builder<OrderId> builder(String name) {
        return Worker.builder(name, CODEC, OrderId.class, (event, key) -> null);
    }

    private static StreamResult result(long sequence, long millis) {
        byte[] none = {};
        var event = new StreamResult.Event(0, new Envelope("shop.OrderId", none).encode());
        return new StreamResult(
                sequence, sequence, millis * 1_000_000, 1, sequence, sequence, none, List.of(event, event), none);
    }
}
