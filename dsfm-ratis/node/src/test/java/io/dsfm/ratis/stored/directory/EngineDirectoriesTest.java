package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that share the disk engine's directory. */
final class EngineDirectoriesTest {
    @TempDir
    private Path root;

    private final List<EngineDirectories> running = new ArrayList<>();

    @AfterEach
    void stopAll() {
        running.forEach(EngineDirectories::close);
    }

    @Test
    void aRestartFindsItsFilesWhichAnotherNodeAndACopyOfItsDataLeaveAlone() throws IOException {
        Path own = start("a", "tables");
        stopAll();
        FileTree.copy(root.resolve("a"), root.resolve("copy"));

        assertThat(List.of(start("b", "tables"), start("copy", "tables"))).doesNotContain(own);
        assertThat(own.resolve("dsfm-rows")).exists();
        assertThat(start("a", "tables")).isEqualTo(own);
    }

    @Test
    void aRunningNodeKeepsItsFilesEvenIfAnotherHasItsDataPath() throws IOException {
        Path first = start("a", "tables");
        FileTree.delete(root.resolve("a"));

        assertThat(start("a", "tables")).isNotEqualTo(first);
        assertThat(first.resolve("dsfm-rows")).exists();
    }

    @Test
    void aStoppedContainerWithTheSameDataPathKeepsItsFilesForItsRetention() throws IOException {
        Path first = start("a", "tables");
        stopAll();
        new EngineDirectory.Owner(root.resolve("a").toRealPath(), "another volume", Duration.ofDays(1)).writeTo(first);
        FileTree.delete(root.resolve("a"));

        start("a", "tables");
        assertThat(first.resolve("dsfm-rows")).exists();

        Files.setLastModifiedTime(
                first.resolve(EngineDirectory.OWNER_FILE),
                FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        running.forEach(EngineDirectories::cleanUp);
        assertThat(first).doesNotExist();
    }

    @Test
    void theFilesOfAWipedNodeAreDeleted() throws IOException {
        start("a", "tables");
        stopAll();
        FileTree.delete(root.resolve("a"));

        Path second = start("a", "tables");

        assertThat(FileTree.list(second.getParent(), "*")).containsExactly(second);
    }

    @Test
    void theFilesOfAnEarlierConfigurationAreDeleted() throws IOException {
        start("a", "tables");
        stopAll();
        start("a", "elsewhere");
        assertThat(root.resolve("tables")).isEmptyDirectory();

        stopAll();
        open("a").start(); // on the heap engine
        assertThat(root.resolve("elsewhere")).isEmptyDirectory();
    }

    /** A shadow's saved findings are named after its settings. */
    @Test
    void theConfiguredSettingsCanBeRecovered() throws IOException {
        Path own = start("a", "tables");

        assertThat(EngineDirectories.withoutPlacement(Map.of("directory", own.toString())))
                .isEqualTo(
                        Map.of("directory", root.toRealPath().resolve("tables").toString()));
        assertThat(EngineDirectories.withoutPlacement(Map.of())).isEmpty();
    }

    private EngineDirectories open(String data) throws IOException {
        EngineDirectories node = new EngineDirectories(Files.createDirectories(root.resolve(data)), null);
        running.add(node);
        return node;
    }

    private Path start(String data, String tables) throws IOException {
        EngineDirectories node = open(data);
        Path own = node.claimIn(root.resolve(tables));
        node.start();
        Files.writeString(own.resolve("dsfm-rows"), data);
        return own;
    }
}
