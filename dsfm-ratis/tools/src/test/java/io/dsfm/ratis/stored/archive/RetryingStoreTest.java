package io.dsfm.ratis.stored.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.stored.archive.RetryingStore.Timeouts;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RetryingStoreTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private ObjectStore store(long seed, int faultsOneIn, Duration first) throws Exception {
        ObjectStore faulty = new FaultyStore(Archive.open(directory.toString()).store(), seed, faultsOneIn, false);
        return new RetryingStore(faulty, new Timeouts(first, LONG, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void resumesDownloadsThatBreakAnywhere() throws Exception {
        Random random = new Random(1);
        for (int size : new int[] {0, 1, (1 << 16) - 1, 1 << 16, (1 << 16) + 1, 1 << 20}) {
            byte[] content = new byte[size];
            random.nextBytes(content);
            Files.write(directory.resolve("object"), content);
            for (int seed = 0; seed < 8; seed++) {
                try (InputStream in = store(random.nextLong(), 2, LONG).get("object", 0)) {
                    assertThat(in.readAllBytes()).isEqualTo(content);
                }
            }
        }
    }

    @Test
    void tellsAMissingObjectFromAStoreThatDoesNotAnswer() {
        assertThatThrownBy(() -> store(1, 2, LONG).get("absent", 0)).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> store(1, 1, Duration.ZERO).get("absent", 0))
                .hasMessageContaining("does not mean that the archive is damaged");
    }
}
