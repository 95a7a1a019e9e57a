package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.node.instance.QueryWatch.AbandonedQueryException;
import io.dsfm.ratis.node.release.BlockedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What happens to an in-process query that never ends. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class QueryWatchTest {

    private static final Duration SERVICE_LIMIT = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private final AtomicInteger bans = new AtomicInteger();
    private BlockedCall blocked;
    private CompletableFuture<byte[]> answer;
    private CallMarker.Sample sample;
    private QueryWatch watch;

    private void enterQuery(Duration callTimeLimit, Duration stall) throws Exception {
        blocked = new BlockedCall(directory, callTimeLimit);
        answer = blocked.enterQuery(bans::incrementAndGet);
        sample = Objects.requireNonNull(blocked.running.instance.calls().sample());
        watch = new QueryWatch(blocked.running.instance, stall.toNanos());
    }

    @AfterEach
    void stop() throws InterruptedException {
        blocked.close();
    }

    private void after(long millis) {
        watch.onRunning(sample, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private AbandonedQueryException failure() {
        assertThat(answer).isCompletedExceptionally();
        return (AbandonedQueryException)
                answer.handle((bytes, failure) -> failure).join();
    }

    @ParameterizedTest
    @CsvSource({
        "5, 10, 7000", // the defaults
        "5, 1, 7000", // a short stall time is meant for inputs
        "5, 20, 14000",
        "30, 10, 30000"
    })
    void aServicesQueryIsAbortedAndBannedOnceAtItsDeadline(long limitSeconds, long stallSeconds, long deadlineMillis)
            throws Exception {
        enterQuery(Duration.ofSeconds(limitSeconds), Duration.ofSeconds(stallSeconds));

        after(deadlineMillis - 1);
        assertThat(blocked.aborts).hasValue(0);

        after(deadlineMillis);
        assertThat(blocked.aborts).hasValue(1);

        after(deadlineMillis + 1);
        assertThat(blocked.aborts).hasValue(1);
        assertThat(bans).hasValue(1);
        assertThat(answer).isNotDone();
    }

    @Test
    void aServicesQueryThatIgnoresTheAbortIsAbandonedThreeSecondsLater() throws Exception {
        enterQuery(SERVICE_LIMIT, BlockedCall.STALL);
        after(7_000);

        after(9_999);
        assertThat(answer).isNotDone();

        after(10_000);
        assertThat(failure()).hasMessageContaining("was abandoned").hasMessageContaining("deadlineMillis=7000");
    }

    @Test
    void aLowLevelQueryIsAbandonedAtItsDeadlineAndKeepsItsThreadUntilItEnds() throws Exception {
        enterQuery(Duration.ZERO, BlockedCall.STALL);

        after(7_000);
        assertThat(blocked.aborts).hasValue(0);
        assertThat(failure().isRunning()).isTrue();

        blocked.finish();
        sample.marker().thread.join();
        assertThat(failure().isRunning()).isFalse();
    }

    @Test
    void aQueryThatHasJustEndedIsLeftAlone() throws Exception {
        enterQuery(Duration.ZERO, BlockedCall.STALL);
        blocked.finish();
        answer.join();

        after(7_000);

        assertThat(blocked.running.instance.calls()).isSameAs(sample.marker());
    }

    @Test
    void aQueryThatCrashesTheNodeIsBannedAndFails() throws Exception {
        enterQuery(SERVICE_LIMIT, BlockedCall.STALL);

        QueryWatch.onFatal(sample);

        assertThat(bans).hasValue(1);
        assertThat(failure()).hasMessage("the query has crashed the node");
    }
}
