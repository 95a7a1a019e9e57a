package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm maelstrom --builtin} from the unpacked archive, on the sample {@code rocksdb}. */
@Timeout(900)
final class MaelstromIT {

    private static final int NO_VERDICT = 1;
    private static final int NOT_VALID = 5;

    @TempDir
    private static Path elsewhere;

    private static SampleProject store;

    @BeforeAll
    @Timeout(900)
    static void createProject() throws Exception {
        store = SampleProject.create(Programs.unpackInto(elsewhere), "rocksdb");
        Run built = store.maven("package", "-DskipTests");
        assertThat(built.exitCode()).as(built.output()).isZero();
    }

    @Test
    void theSampleIsLinearizableUnderPartitions() throws Exception {
        Run run = store.maelstrom("--builtin lin-kv --nemesis partition --time-limit 20 --min-ok 1 --seed 1");

        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output())
                .contains("\nvalid: ", "effective faults: partition=", "answered: ", "longest outage")
                .doesNotContain("faulty variant");
        Path results = store.folder().resolve("target/dsfm-maelstrom/store/builtin/lin-kv/seed-1");
        assertThat(run.output()).contains("picture: " + results.toRealPath().resolve("report.html"));
        assertThat(results.resolve("n2.log"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("application=rocksdb, variants=[rocks, memory]");
    }

    @Test
    @Tag("extended")
    void aCompareAndSetThatIgnoresTheExpectedValueIsRefuted() throws Exception {
        Path jar = patchedJar(
                "src/main/java/com/example/rocks/Store.java", "!Arrays.equals(command.expected(), old)", "old == null");

        Run run = store.maelstrom(
                "--builtin lin-kv --node-count 1 --nemesis none --time-limit 8", "--jar", jar.toString());

        assertThat(run.exitCode()).as(run.output()).isEqualTo(NOT_VALID);
        assertThat(run.output())
                .contains("REFUTED: ", " ./dsfm maelstrom --jar " + jar)
                .doesNotContain("DSFM_PROJECT");
    }

    @Test
    @Tag("extended")
    void aMappingThatThrowsStopsTheTest() throws Exception {
        // The jar precedes the test classes, so its copy of the mapping is used.
        Path jar = patchedJar("src/test/java/com/example/rocks/LinKvMapping.java", "case \"cas\"", "case \"swap\"");

        Run run = store.maelstrom(
                "--builtin lin-kv --node-count 1 --nemesis none --time-limit 3600", "--jar", jar.toString());

        assertThat(run.exitCode()).as(run.output()).isEqualTo(NO_VERDICT);
        assertThat(run.output()).contains("the mapping failed", "unknown request: cas", "LinKvMapping.java:");
    }

    @Test
    @Tag("extended")
    void aQueryThatThrowsStopsTheTest() throws Exception {
        Path jar =
                patchedJar("src/main/java/com/example/rocks/Store.java", "query.get(key);", "query.get(key, 1, -1);");

        Run run = store.maelstrom(
                "--builtin lin-kv --node-count 1 --nemesis none --time-limit 60", "--jar", jar.toString());

        assertThat(run.exitCode()).as(run.output()).isEqualTo(NO_VERDICT);
        assertThat(run.output()).contains("failed to answer a query", "the query was not answered");
    }

    private static Path patchedJar(String file, String text, String replacement) throws Exception {
        Path source = store.folder().resolve(file);
        Path jar = Files.createTempFile(store.jar().getParent(), "patched", ".jar");
        Files.copy(store.jar(), jar, StandardCopyOption.REPLACE_EXISTING);
        SampleProject.patch(jar, source, store.jar() + File.pathSeparator + store.libraries(), text, replacement);
        return jar;
    }
}
