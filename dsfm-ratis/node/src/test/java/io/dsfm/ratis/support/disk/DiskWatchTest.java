package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class DiskWatchTest {

    @Test
    void anIdleDiskThatFailsIsReportedUntilItWorks(@TempDir Path parent) throws Exception {
        Path directory = parent.resolve("missing");
        DiskWatch watch = new DiskWatch(directory, Duration.ofMillis(400), () -> false);
        Semaphore checks = new Semaphore(0);
        watch.start(List.of(new DiskCalls()), checks::release);
        try {
            while (!watch.isBlocked()) {
                checks.acquire();
            }
            assertThat(watch.fault()).matches(DiskWatch.Fault::hasFailed);
            assertThat(watch.isSlow()).isTrue();

            Files.createDirectory(directory);
            while (watch.fault() != null) {
                checks.acquire();
            }
            assertThat(directory).isEmptyDirectory();
        } finally {
            watch.stop();
        }
    }

    @Test
    void aReadingThatHangsIsLeftOutAndCountsAsAStall(@TempDir Path directory) throws Exception {
        DiskWatch watch = new DiskWatch(directory, Duration.ofMillis(400), () -> false);
        CompletableFuture<Long> disk = new CompletableFuture<>();
        watch.start(List.of(new DiskCalls()), () -> {});
        try {
            Long value = watch.tryRead(disk::get);

            assertThat(value).isNull();
            assertThat(watch.fault()).matches(fault -> !fault.hasFailed());
        } finally {
            disk.complete(1L);
            watch.stop();
        }
    }

    @Test
    void callsThatKeepEndingAreNoStall() {
        DiskCalls calls = new DiskCalls();
        calls.begin();
        assertThat(List.of(calls.check(), calls.check(), calls.check())).containsExactly(0, 1, 2);

        calls.end();
        calls.begin();
        assertThat(calls.check()).isZero();

        calls.end();
        assertThat(List.of(calls.check(), calls.check())).containsOnly(0);
    }
}
