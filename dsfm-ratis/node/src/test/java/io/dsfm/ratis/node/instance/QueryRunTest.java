package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.instance.QueryWatch.AbandonedQueryException;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of a long query. The test plays the clock. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class QueryRunTest {

    private static final long TICK_MILLIS = 100;
    private static final long DIGEST = 7;
    private static final Duration STALL = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    private final AtomicInteger aborts = new AtomicInteger();
    private final AtomicInteger cancels = new AtomicInteger();
    private final AtomicInteger bans = new AtomicInteger();
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private volatile boolean isFillingHeap;
    private Instance instance;
    private QueryRun run;

    private void create(long limitSeconds, Duration stall) throws Exception {
        instance = new IdleInstance(directory, "plain", Duration.ofSeconds(limitSeconds)).instance();
        Endless query = new Endless();
        run = new QueryRun(query, query, instance.gate().querySlot(0), stall, Thread::new);
    }

    private void runFor(long millis, boolean isWanted) throws AbandonedQueryException {
        for (long left = millis; left > 0; left -= TICK_MILLIS) {
            run.tick(Duration.ofMillis(TICK_MILLIS).toNanos(), isWanted);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 10, 30000", "5, 1, 7000", "60, 10, 60000"})
    void itIsAbortedAndBannedAtItsDeadline(long limitSeconds, long stallSeconds, long deadlineMillis) throws Exception {
        create(limitSeconds, Duration.ofSeconds(stallSeconds));

        runFor(deadlineMillis - TICK_MILLIS, true);
        assertThat(aborts).hasValue(0);

        runFor(2 * TICK_MILLIS, true);
        assertThat(aborts).hasValue(2);
        assertThat(bans).hasValue(1);
    }

    @Test
    void aPauseOfTheProcessDoesNotCount() throws Exception {
        create(5, STALL);

        run.tick(Duration.ofHours(1).toNanos(), true);

        assertThat(aborts).hasValue(0);
    }

    @Test
    void anUnwantedQueryIsBannedOnlyIfItIgnoresTheAbort() throws Exception {
        create(5, STALL);

        runFor(3_000, false);
        assertThat(cancels).hasPositiveValue();
        assertThat(aborts).hasValue(0);
        assertThat(bans).hasValue(0);

        assertThatThrownBy(() -> runFor(TICK_MILLIS, false)).hasMessageContaining("was abandoned");
        assertThat(bans).hasValue(1);
    }

    @Test
    void aQueryThatFillsTheHeapIsBannedAndIsToBlameIfTheProcessEnds() throws Exception {
        create(5, STALL);
        isFillingHeap = true;
        QueryPool pool = new QueryPool(STALL);
        try {
            CompletableFuture<byte[]> running = pool.submit(new Endless());
            while (bans.get() == 0) {
                assertThat(running).isNotDone();
                LockSupport.parkNanos(1_000_000);
            }

            assertThat(LastCalls.open(directory, 1).crashes()).singleElement().satisfies(crash -> {
                assertThat(crash.call().kind()).isEqualTo(MachineCall.Kind.QUERY);
                assertThat(crash.call().position()).isEqualTo(DIGEST);
                assertThat(crash.isSuspect()).isTrue();
            });
        } finally {
            answer.complete(new byte[0]);
            pool.stop();
        }
    }

    @Test
    void aQueryThatHasWaitedTooLongIsRefusedInsteadOfRun() throws Exception {
        create(5, STALL);
        QueryPool pool = new QueryPool(STALL, Duration.ofNanos(-1));

        assertThatThrownBy(pool.submit(new Endless())::get).hasCauseInstanceOf(QueryPool.BusyException.class);

        assertThat(entered).isNotDone();
        pool.stop();
    }

    /** Ignores aborts. */
    private final class Endless implements LongQuery, FrozenQueries.View {
        @Override
        public Instance instance() {
            return instance;
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public CompletableFuture<FrozenQueries.View> freeze() {
            return CompletableFuture.completedFuture(this);
        }

        @Override
        public byte[] run(FrozenQueries.View view) {
            return view.query("", ByteBuffer.allocate(0));
        }

        @Override
        public long digest() {
            return DIGEST;
        }

        @Override
        public void ban(BooleanSupplier isRunning) {
            bans.incrementAndGet();
        }

        @Override
        public byte[] query(String caller, ByteBuffer query) {
            entered.complete(null);
            return answer.join();
        }

        @Override
        public boolean watch() {
            return isFillingHeap;
        }

        @Override
        public void abort() {
            aborts.incrementAndGet();
        }

        @Override
        public void cancel() {
            cancels.incrementAndGet();
        }

        @Override
        public void release() {}
    }
}
