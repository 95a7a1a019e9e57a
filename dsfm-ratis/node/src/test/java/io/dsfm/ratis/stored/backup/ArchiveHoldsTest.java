package io.dsfm.ratis.stored.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.ArchivePosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveHoldsTest {

    @Test
    void holdsTheLogOnlyWhileTheDiskHasRoomAndTheArchiverIsAlive(@TempDir Path segments) throws IOException {
        for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
            Files.write(segments.resolve(name), new byte[100]);
        }
        AtomicLong free = new AtomicLong(2000);
        AtomicLong clock = new AtomicLong();
        ArchiveHolds holds = new ArchiveHolds(segments, free::get, clock::get);
        holds.onPosition(
                ArchivePosition.newBuilder().setLocation("slow").setIndex(12).build());
        holds.onPosition(
                ArchivePosition.newBuilder().setLocation("fast").setIndex(25).build());

        assertThat(holds.purgeableThrough(35)).isEqualTo(11);
        free.set(1999);
        assertThat(holds.purgeableThrough(35)).isEqualTo(24);
        clock.set(TimeUnit.MINUTES.toNanos(31));
        assertThat(holds.purgeableThrough(35)).isEqualTo(35);
    }
}
