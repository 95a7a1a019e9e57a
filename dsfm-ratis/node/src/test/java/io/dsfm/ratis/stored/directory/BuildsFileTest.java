package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildsFileTest {
    @TempDir
    private Path data;

    @Test
    void aBuildCoversTheLogFromTheSnapshotAtWhichItFirstStarted() throws IOException {
        assertThat(start(10, Map.of(1, Set.of(100L)))).isZero();
        assertThat(start(20, Map.of(1, Set.of(100L, 101L)))).isZero();
        assertThat(start(30, Map.of(1, Set.of(101L)))).isEqualTo(20);
        assertThat(start(40, Map.of(1, Set.of(101L)))).isEqualTo(20);
        assertThat(start(50, Map.of(1, Set.of(100L)))).isEqualTo(50);
    }

    @Test
    void aRebuiltShadowOfTheNextVersionChangesNothing() throws IOException {
        start(10, Map.of(1, Set.of(100L), 2, Set.of(200L)));

        assertThat(start(20, Map.of(1, Set.of(100L), 2, Set.of(201L)))).isZero();
    }

    @Test
    void aDamagedFileCountsAsAChangedBuild() throws IOException {
        Files.writeString(data.resolve("builds"), "damaged");

        assertThat(start(10, Map.of(1, Set.of(100L)))).isEqualTo(10);
    }

    @Test
    void onlyTheNewestSnapshotCountsUntilARunningNodeHasRepairedTheFile() throws IOException {
        start(10, Map.of(1, Set.of(100L)));
        BuildsFile file = BuildsFile.update(data, Map.of(1, Set.of(101L)), 1, 20, false);
        assertThat(file.repair()).isFalse();

        Files.writeString(data.resolve("builds"), "damaged");
        assertThat(BuildsFile.reproducedAfter(data, 30)).isEqualTo(30);
        assertThat(file.repair()).isTrue();
        assertThat(BuildsFile.reproducedAfter(data, 30)).isEqualTo(20);

        Files.delete(data.resolve("builds"));
        assertThat(file.repair()).isTrue();
        assertThat(BuildsFile.reproducedAfter(data, 30)).isEqualTo(20);
    }

    private long start(long snapshotIndex, Map<Integer, Set<Long>> builds) throws IOException {
        BuildsFile.update(data, builds, 1, snapshotIndex, false);
        return BuildsFile.reproducedAfter(data, snapshotIndex);
    }
}
