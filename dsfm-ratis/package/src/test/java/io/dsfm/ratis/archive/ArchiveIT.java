package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is unpacked from the archive runs by itself: without the checkout, without Maven, with a Java alone. */
final class ArchiveIT {

    @TempDir
    private static Path elsewhere;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        Path archive;
        try (Stream<Path> built = Files.list(Path.of("target"))) {
            archive = built.filter(file -> file.getFileName().toString().matches("dsfm-.*\\.tar\\.gz"))
                    .findFirst()
                    .orElseThrow();
        }
        Run tar = run(elsewhere, "tar", "xzf", archive.toAbsolutePath().toString());
        assertThat(tar.exitCode()).as(tar.output()).isZero();
        home = elsewhere.resolve(archive.getFileName().toString().replace(".tar.gz", ""));
    }

    @Test
    void theDemoPasses() throws Exception {
        Run demo = run(elsewhere, home + "/bin/dsfm", "demo", "--orders", "4000", "--kills", "1", "--ratis-kills", "0");

        assertThat(demo.exitCode()).as(demo.output()).isZero();
        assertThat(demo.output()).contains("PASSED");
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
                .containsOnlyOnce("made ")
                .contains("there already");
        assertThat(run(cached, dsfm, "prepare", "--training=500ms").output())
                .contains("there already")
                .doesNotContain("...");
        assertThat(run(cached, dsfm, "prepare", "--training=2s").output())
                .as("a longer training replaces it, if it has profiles")
                .containsPattern(Runtime.version().feature() >= 25 ? "(?m)^made " : "there already");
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
        assertThat(nowhere.output()).contains("no archive of classes was made: file=" + jar);
    }

    @Test
    void aTrainingThatFailsLeavesNoArchive() {
        Path cache = elsewhere.resolve("failed");
        // too little for the write buffer of a log
        Map<String, String> starved =
                Map.of("DSFM_CACHE", cache.toString(), "DSFM_JAVA_OPTS", "-XX:MaxDirectMemorySize=8m");

        Run failed = run(starved, home + "/bin/dsfm", "prepare", "--training=1s");

        assertThat(failed.exitCode()).as(failed.output()).isEqualTo(1);
        assertThat(failed.output()).contains("no archive of classes was made", "the warm-up failed");
        assertThat(cache).isDirectoryNotContaining("glob:**.classes");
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
        Map<String, String> all = new HashMap<>(environment);
        all.put("JAVA_HOME", System.getProperty("java.home"));
        all.put("PATH", "/usr/bin:/bin");
        try {
            return Programs.run(elsewhere, all, List.of(command));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Its build needs the API, which no repository has that can be reached. */
    @Test
    void aNewProjectHasTheApiWithIt() throws Exception {
        Run made = run(elsewhere, home + "/bin/dsfm", "new", "ledger");

        assertThat(made.exitCode()).as(made.output()).isZero();
        Path project = elsewhere.resolve("ledger");
        List<Path> jars;
        try (Stream<Path> files = Files.walk(project.resolve("repository"))) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        assertThat(jars).hasSize(1);
        List<String> javac = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/javac",
                "-cp",
                jars.get(0).toString(),
                "-d",
                project.resolve("target/classes").toString()));
        try (Stream<Path> sources = Files.walk(project.resolve("src/main/java"))) {
            sources.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(javac::add);
        }
        Run compiled = run(project, javac.toArray(String[]::new));
        assertThat(compiled.exitCode()).as(compiled.output()).isZero();
    }

    @Test
    void noLibraryBringsAConfigurationOfTheLogThatWouldReplaceTheUsers() throws Exception {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            for (Path jar :
                    jars.filter(file -> file.toString().endsWith(".jar")).toList()) {
                try (java.util.zip.ZipFile entries = new java.util.zip.ZipFile(jar.toFile())) {
                    assertThat(entries.getEntry("logback.xml"))
                            .as(jar.toString())
                            .isNull();
                }
            }
        }
    }

    /** Without anything of this build but its Java. */
    private static Run run(Path directory, String... command) throws Exception {
        Map<String, String> environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "PATH", "/usr/bin:/bin");
        return Programs.run(directory, environment, List.of(command));
    }
}
