package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoredCallsTest {

    @Test
    void aDamagedFileStillHasAnAgeForErasure(@TempDir Path data) throws IOException {
        RestoredCalls calls = new RestoredCalls(data);
        Files.writeString(calls.file(), "nonsense");
        Files.setLastModifiedTime(calls.file(), FileTime.fromMillis(5_000));

        assertThat(calls.oldestNanos()).isEqualTo(5_000_000_000L);
    }
}
