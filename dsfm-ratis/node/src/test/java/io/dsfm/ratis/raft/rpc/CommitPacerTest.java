package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

final class CommitPacerTest {

    private final CommitPacer pacer = new CommitPacer();
    private final List<String> reports = new ArrayList<>();
    private final Runnable flushed = report("flushed");
    private final Runnable matched = report("matched");
    private final Queue<Runnable> intervals = new ArrayDeque<>();
    private final ScheduledExecutorService timer = Stub.of(ScheduledExecutorService.class, Map.of("schedule", args -> {
        intervals.add((Runnable) args[0]);
        return null;
    }));

    @Test
    void nothingWaitsWithoutAnEarlyCommit() {
        pacer.report(flushed);
        pacer.report(matched);
        pacer.report(flushed);

        assertThat(reports).containsExactly("flushed", "matched", "flushed");
    }

    @Test
    void aBusyLeaderMakesEachReportOncePerInterval() {
        pacer.onEarlyCommit(timer);
        for (int interval = 0; interval < 3; interval++) {
            for (int entry = 0; entry < 5; entry++) {
                pacer.report(flushed);
                pacer.report(matched);
                pacer.onEarlyCommit(timer);
            }
            assertThat(reports).isEmpty();
            assertThat(intervals).hasSize(1);

            intervals.remove().run();

            assertThat(reports).containsExactly("flushed", "matched");
            reports.clear();
        }
    }

    @Test
    void anIntervalWithoutAnEarlyCommitEndsThePacing() {
        pacer.onEarlyCommit(timer);
        pacer.report(matched);

        intervals.remove().run();
        pacer.report(flushed);

        assertThat(reports).containsExactly("matched", "flushed");
        assertThat(intervals).isEmpty();
    }

    @Test
    void nothingWaitsForATimerThatHasShutDown() {
        pacer.onEarlyCommit(Stub.of(ScheduledExecutorService.class, Map.of("schedule", args -> {
            throw new RejectedExecutionException();
        })));

        pacer.report(flushed);

        assertThat(reports).containsExactly("flushed");
    }

    private Runnable report(String what) {
        return () -> reports.add(what);
    }
}
