package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of classes of an installed program: who makes it, when it is used, and what happens where that goes wrong. */
@Tag("extended")
final class ClassArchiveIT {

    private static final String MAKING = "building the class archive";
    private static final String NOT_MADE = "could not create a CDS archive";

    @TempDir
    private static Path elsewhere;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        home = Programs.unpackInto(elsewhere);
    }

    /** Of two that want it at once one makes it, and a JVM that cannot use it says nothing. */
    @Test
    void anArchiveOfClassesIsMadeOnceAndUsedWhileItFits() throws Exception {
        Path cache = elsewhere.resolve("cache");
        String dsfm = home + "/bin/dsfm";
        Map<String, String> cached = Map.of("DSFM_CACHE", cache.toString());
        Supplier<Run> prepare = () -> {
            Run run = run(cached, dsfm, "prepare", "--training=1s");
            assertThat(cache).as(run.output()).isDirectoryContaining("glob:**.classes");
            return run;
        };
        CompletableFuture<Run> other = CompletableFuture.supplyAsync(prepare);
        Run one = prepare.get();

        assertThat(List.of(one, other.get())).allMatch(Run::isGood);
        assertThat(one.output() + other.get().output())
                .containsOnlyOnce("created ")
                .contains("already exists");
        assertThat(run(cached, dsfm, "prepare").output())
                .as("the default records no profiles")
                .contains("already exists")
                .doesNotContain("...");
        assertThat(run(cached, dsfm, "prepare", "--training=2s").output())
                .as("a longer training replaces it, if it has profiles")
                .containsPattern(Runtime.version().feature() >= 25 ? "(?m)^created " : "already exists");
        assertThat(loadedFrom(cached)).contains("shared objects file");
        assertThat(loadedByNodeWithApiPort(cached))
                .filteredOn(line -> line.contains(".GrpcApiPort "))
                .isNotEmpty()
                .allMatch(line -> line.contains("shared objects file"));

        Path archive = archiveIn(cache);
        byte[] bytes = Files.readAllBytes(archive);
        Files.delete(archive);
        Files.write(archive, Arrays.copyOf(bytes, bytes.length / 2));
        assertThat(loadedFrom(cached)).as("cut short").doesNotContain("shared objects file");
        Arrays.fill(bytes, bytes.length / 8, bytes.length / 2, (byte) 0);
        Files.write(archive, bytes);
        assertThat(loadedFrom(cached)).as("damaged within").doesNotContain("shared objects file");
        assertThat(prepare.get().output()).containsPattern("(?m)^created ");
        assertThat(loadedFrom(cached)).contains("shared objects file");

        Path jar;
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            jar = jars.filter(file -> file.getFileName().toString().startsWith("dsfm-client"))
                    .findFirst()
                    .orElseThrow();
        }
        FileTime before = Files.getLastModifiedTime(jar);
        Files.setLastModifiedTime(jar, FileTime.from(Instant.parse("2001-01-01T00:00:00Z")));
        assertThat(loadedFrom(cached)).contains("dsfm-client").doesNotContain("shared objects file");
        Files.setLastModifiedTime(jar, before);

        Run nowhere = run(Map.of("DSFM_CACHE", jar + "/below"), dsfm, "prepare");
        assertThat(nowhere.exitCode()).isEqualTo(1);
        assertThat(nowhere.output()).contains("the CDS archive could not be created: file=" + jar);
    }

    @Test
    void aTrainingThatFailsLeavesNoArchiveAndIsRepeatedByPrepareAlone() throws Exception {
        Path cache = elsewhere.resolve("failed");
        // The training inherits the soft limit, which exceeds its own heap.
        Map<String, String> starved =
                Map.of("DSFM_CACHE", cache.toString(), "DSFM_JAVA_OPTS", "-Xmx2g -XX:SoftMaxHeapSize=2g");

        String config = "--config=" + config("failed");

        assertThat(startUntil(starved, config, NOT_MADE).output())
                .containsSubsequence("serves clients", MAKING, "SoftMaxHeapSize");
        assertThat(startUntil(starved, config, NOT_MADE).output())
                .contains("an earlier attempt with these jars failed")
                .doesNotContain(MAKING);
        Run failed = run(starved, home + "/bin/dsfm", "prepare", "--training=1s");

        assertThat(failed.exitCode()).as(failed.output()).isEqualTo(1);
        assertThat(failed.output()).contains("the CDS archive could not be created", "SoftMaxHeapSize");
        assertThat(cache).isDirectoryNotContaining("glob:**.classes");
    }

    @Test
    void anImagesArchiveForOtherJarsIsReplacedInTheUsersFolder() throws Exception {
        Path cache = elsewhere.resolve("own");
        Map<String, String> cached = Map.of("DSFM_CACHE", cache.toString());
        String config = "--config=" + config("image");
        Matcher named = Pattern.compile("archive=(.*\\.classes)")
                .matcher(startUntil(cached, config, MAKING).output());
        assertThat(named.find()).isTrue();
        Path ofImage = Files.createDirectory(home.resolve("cache"))
                .resolve(Path.of(named.group(1)).getFileName());
        Path note = Path.of(ofImage + ".txt");
        try {
            Files.writeString(ofImage, "classes");
            Files.writeString(note, "other jars\nbytes=7\ncrc32c=0\n");

            assertThat(startUntil(cached, config, MAKING).output()).contains("archive=" + cache);
        } finally {
            Files.delete(ofImage);
            Files.delete(note);
        }
    }

    @Test
    void aNodeThatIsStoppedWhileItPreparesEndsInOrderAndLeavesNothingBehind() throws Exception {
        Path own = Files.createTempDirectory(elsewhere, "stopped");
        Path temporary = Files.createDirectory(own.resolve("tmp"));
        Map<String, String> environment =
                Map.of("DSFM_CACHE", own.toString(), "DSFM_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary);
        Predicate<String> hasScratch =
                said -> Stream.of(temporary.toFile().list()).anyMatch(name -> name.startsWith("dsfm-warm-up-"));

        Path config = config("stopped");

        Run stopped = startUntil(environment, "--config=" + config, hasScratch);

        assertThat(stopped.exitCode()).as(stopped.output()).isZero();
        // On a busy machine, Ratis may warn of a pause.
        String harmless = ".*JvmPauseMonitor.*";
        assertThat(stopped.output().replaceAll(harmless, ""))
                .containsSubsequence("serves clients", MAKING)
                .doesNotContain("WARN", "ERROR", "Exception");
        assertThat(temporary).isDirectoryNotContaining("glob:**/dsfm-*");
        assertThat(own).isDirectoryNotContaining("glob:**.{new,config,failed}");
    }

    private static Path archiveIn(Path cache) throws IOException {
        try (Stream<Path> files = Files.list(cache)) {
            return files.filter(file -> file.toString().endsWith(".classes"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** That of a group of one node. */
    private static Path config(String name) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        return Files.writeString(elsewhere.resolve(name + ".yaml"), """
                group: sample
                node: n1
                data-directory: %s-data
                application: matching-engine
                variants: [tree]
                members:
                  - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
                """.formatted(name, ports.get(0), ports.get(1)));
    }

    private static Run startUntil(Map<String, String> environment, String config, String line) throws Exception {
        return startUntil(environment, config, said -> said.contains(line));
    }

    private static Run startUntil(Map<String, String> environment, String config, Predicate<String> isFarEnough)
            throws Exception {
        return Programs.runUntil(
                elsewhere, withJava(environment), List.of(home + "/bin/dsfm", "node", config), isFarEnough);
    }

    private static Map<String, String> withJava(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("JAVA_HOME", System.getProperty("java.home"));
        all.put("PATH", "/usr/bin:/bin");
        return all;
    }

    private static List<String> loadedByNodeWithApiPort(Map<String, String> environment) throws Exception {
        Path loaded = elsewhere.resolve("loaded-by-node");
        Map<String, String> all = new HashMap<>(environment);
        all.put("DSFM_JAVA_OPTS", "-Xlog:class+load:file=" + loaded);
        String api = "api: {address: '127.0.0.1:" + FreePorts.find(1).get(0) + "'}\n";
        Path config = Files.writeString(config("api"), api, StandardOpenOption.APPEND);
        startUntil(all, "--config=" + config, "serves clients");
        return Files.readAllLines(loaded);
    }

    /** Where a class of the client comes from that each command uses. */
    private static String loadedFrom(Map<String, String> environment) throws Exception {
        Path loaded = elsewhere.resolve("loaded");
        Map<String, String> all = new HashMap<>(environment);
        all.put("DSFM_JAVA_OPTS", "-Xlog:class+load:file=" + loaded);
        Run version = run(all, home + "/bin/dsfm", "--version");
        assertThat(version.exitCode()).as(version.output()).isZero();
        assertThat(version.output().lines()).hasSize(2); // the program's version and Java's, and no complaint
        return Files.readAllLines(loaded).stream()
                .filter(line -> line.contains("io.dsfm.ratis.wire.AddressCache "))
                .findFirst()
                .orElseThrow();
    }

    private static Run run(Map<String, String> environment, String... command) {
        try {
            return Programs.run(elsewhere, withJava(environment), List.of(command));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
