package io.dsfm.ratis.support.disk;

import static io.dsfm.ratis.network.gateway.FakeGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class DeferredDeletionTest {

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void holdsABoundedNumberAndFreesThemAllEachTime() throws Exception {
        for (int round = 0; round < 2; round++) {
            List<Path> files = new ArrayList<>();
            for (int i = 0; i <= DeferredDeletion.FILES_MAX; i++) {
                files.add(directory.resolve("missing-" + i));
                files.add(DeletedFiles.large(directory.resolve("large-" + i)));
            }
            try (DeferredDeletion held = DeferredDeletion.of(files)) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
                // Nodes of other tests may hold some.
                assertThat(DeletedFiles.heldIn(directory))
                        .isBetween(DeferredDeletion.FILES_MAX / 2 + 1, DeferredDeletion.FILES_MAX);
            }
            eventually(() -> DeletedFiles.heldIn(directory) == 0);
        }
    }

    @Test
    void doesNotHoldSmallFiles() throws Exception {
        Path small = Files.write(directory.resolve("small"), new byte[100]);
        try (DeferredDeletion held = DeferredDeletion.of(List.of(small))) {
            Files.delete(small);

            assertThat(DeletedFiles.heldIn(directory)).isZero();
        }
    }
}
