package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is unpacked from the archive runs by itself: without the checkout, without Maven, with a Java alone. */
final class ArchiveIT {

    @TempDir
    private static Path elsewhere;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        home = Programs.unpackInto(elsewhere);
    }

    @Test
    @Tag("extended")
    void theDemoPasses() throws Exception {
        Run demo = run(elsewhere, home + "/bin/dsfm", "demo", "--orders", "4000", "--kills", "1", "--ratis-kills", "0");

        assertThat(demo.exitCode()).as(demo.output()).isZero();
        assertThat(demo.output()).contains("PASSED");
    }

    /** Its build needs the API, which no repository has that can be reached. */
    @Test
    void aNewProjectHasTheApiWithIt() throws Exception {
        Run made = run(elsewhere, home + "/bin/dsfm", "new", "ledger");

        assertThat(made.exitCode()).as(made.output()).isZero();
        Path project = elsewhere.resolve("ledger");
        assertThat(project.resolve("repository/io/dsfm").toFile().list()).containsExactly("dsfm-statemachine-api");
        assertHasLibrary(project, "dsfm-statemachine-api", "io/dsfm/statemachine/StateMachine");
        List<String> javac = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/javac",
                "-cp",
                jar(project, "dsfm-statemachine-api", "").toString(),
                "-d",
                project.resolve("target/classes").toString()));
        try (Stream<Path> sources = Files.walk(project.resolve("src/main/java"))) {
            sources.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(javac::add);
        }
        Run compiled = run(project, javac.toArray(String[]::new));
        assertThat(compiled.exitCode()).as(compiled.output()).isZero();
    }

    @Test
    void aNewServiceHasItsLibrariesWithIt() throws Exception {
        Run made = run(elsewhere, home + "/bin/dsfm", "new", "service", "--sample", "ledger");

        assertThat(made.exitCode()).as(made.output()).isZero();
        Path project = elsewhere.resolve("service");
        assertHasLibrary(project, "dsfm-statemachine-api", "io/dsfm/statemachine/StateMachine");
        assertHasLibrary(project, "dsfm-service", "io/dsfm/service/Table");
        assertHasLibrary(project, "dsfm-export", "io/dsfm/export/worker/Worker");
        assertHasLibrary(project, "dsfm-client-unshaded", "io/dsfm/ratis/client/GroupClient");
        // The disk engine has no public API, and so no Javadoc pages.
        assertThat(entries(jar(project, "dsfm-service-disk", ""))).contains("io/dsfm/service/disk/DiskEngine.class");
    }

    @Test
    void noLibraryBringsAConfigurationOfTheLogThatWouldReplaceTheUsers() throws Exception {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            for (Path jar :
                    jars.filter(file -> file.toString().endsWith(".jar")).toList()) {
                try (ZipFile entries = new ZipFile(jar.toFile())) {
                    assertThat(entries.getEntry("logback.xml"))
                            .as(jar.toString())
                            .isNull();
                }
            }
        }
    }

    /** Asserts that the project's repository has the class, the source and the Javadoc of a type. */
    private static void assertHasLibrary(Path project, String artifact, String type) throws IOException {
        assertThat(entries(jar(project, artifact, ""))).contains(type + ".class");
        assertThat(entries(jar(project, artifact, "-sources"))).contains(type + ".java");
        assertThat(entries(jar(project, artifact, "-javadoc"))).contains(type + ".html");
    }

    /** Returns the path at which Maven looks for a jar in the project's repository. */
    private static Path jar(Path project, String artifact, String suffix) throws IOException {
        String version = Files.readString(project.resolve("pom.xml")).replaceAll("(?s).*<dsfm.version>(.*?)<.*", "$1");
        return project.resolve(
                Path.of("repository/io/dsfm", artifact, version, artifact + "-" + version + suffix + ".jar"));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    /** Without anything of this build but its Java. */
    private static Run run(Path directory, String... command) throws Exception {
        Map<String, String> environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "PATH", "/usr/bin:/bin");
        return Programs.run(directory, environment, List.of(command));
    }
}
