package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script in a tree of its own, where Java and Maven are scripts that tell how they were called. */
@Tag("slow")
@Timeout(60)
final class LauncherTest {

    private static final Path BASH = Path.of("/bin/bash");
    private static final List<String> MODULES = List.of(
            "dsfm-statemachine-api",
            "dsfm-ratis/core",
            "dsfm-ratis/client",
            "dsfm-ratis/service",
            "dsfm-ratis/connectors/service-disk",
            "dsfm-ratis/node",
            "dsfm-ratis/tools",
            "dsfm-ratis/api-port",
            "dsfm-ratis/loader",
            "dsfm-ratis/cli",
            "dsfm-ratis/connectors/export",
            "dsfm-ratis/connectors/export-kafka",
            "dsfm-ratis/connectors/archive-s3",
            "dsfm-ratis/connectors/export-command",
            "dsfm-ratis/lab/harness",
            "dsfm-ratis/lab/bench",
            "dsfm-ratis/lab/check",
            "dsfm-ratis/lab/demo",
            "dsfm-ratis/dist/package",
            "maelstrom",
            "sample-matching-engine");
    private static final String LIB = "dsfm-ratis/dist/package/target/lib";
    private static final Path LAUNCHER = Path.of("../../dsfm");
    private static final Path BUILD = Path.of("../../.mvn/build");

    @TempDir
    private Path folder;

    private Path home;
    private Path tools;

    @BeforeEach
    void plantTree() throws IOException {
        assumeTrue(Files.isExecutable(BASH), "no bash here");
        home = Files.createDirectories(folder.resolve("a tree/dsfm-home")).toRealPath();
        tools = Files.createDirectories(home.resolve("tools"));
        Files.copy(LAUNCHER, home.resolve("dsfm"));
        Files.copy(BUILD, Files.createDirectories(home.resolve(".mvn")).resolve("build"));
        write(home.resolve("pom.xml"), "");
        for (String module : MODULES) {
            write(home.resolve(module).resolve("pom.xml"), "");
            write(home.resolve(module).resolve("src/main/java/Some.java"), "");
        }
        java("17.0.15");
        tool("mvn", "echo \"mvn $*\" >&2; mkdir -p " + LIB + "/lab; touch " + LIB + ".txt");
    }

    @Test
    void isValidBash() throws Exception {
        assertThat(run(Map.of(), BASH.toString(), "-n", home.resolve("dsfm").toString()).exitCode)
                .isZero();
    }

    @Test
    void buildsOnceAndThenRuns() throws Exception {
        Run first = dsfm(Map.of(), "status", "a b");
        Run second = dsfm(Map.of(), "status");

        assertThat(first.err)
                .contains("dsfm: building (once")
                .contains("mvn -B -ntp ")
                .contains(" -Dquick ")
                .contains(" package");
        assertThat(first.exitCode).isEqualTo(42);
        assertThat(first.out)
                .contains("<io.dsfm.ratis.cli.Dsfm><status><a b>")
                .contains("<-cp><" + home.resolve(LIB) + "/*>");
        assertThat(second.err).isEmpty();
        assertThat(second.out).endsWith("<io.dsfm.ratis.cli.Dsfm><status>\n");
    }

    @Test
    void aBuildCreatesTheArchiveUnlessItIsOffOrRequestedAnyway() throws Exception {
        Path calls = folder.resolve("calls");
        tool("bin/java", "all=$*; echo \"${all##*.Dsfm }\" >>'" + calls + "'; exit 42");
        Path stamp = home.resolve(LIB + ".txt");

        dsfm(Map.of(), "status");
        dsfm(Map.of(), "node");
        Files.delete(stamp);
        dsfm(Map.of("DSFM_CACHE", "off"), "tail");
        Files.delete(stamp);
        dsfm(Map.of(), "prepare");

        assertThat(Files.readAllLines(calls))
                .containsExactly("prepare --training 1s", "status", "node", "tail", "prepare");
    }

    @Test
    void aNewProjectRenewsAMissingOrOutdatedArchiveAndTheDemoRunsWithout() throws Exception {
        Map<String, String> cached =
                Map.of("DSFM_CACHE", folder.resolve("cache").toString());
        assertThat(dsfm(cached, "demo").err).contains("building").doesNotContain("CDS archive");
        Path archive = Path.of(archive(dsfm(cached, "prepare").out));
        assertThat(dsfm(cached, "new").err).as("without an archive").contains("creating the CDS archive");

        writeArchive(archive);
        assertThat(dsfm(cached, "new").err).as("with a current archive").isEmpty();
        assertThat(dsfm(cached, "demo").out).contains(archive.toString()).doesNotContain("VerifySharedSpaces");

        age(Path.of(archive + ".txt"));
        Run node = dsfm(cached, "node");
        assertThat(node.err).isEmpty();
        assertThat(node.out).as("the archive is newer than its record").contains("VerifySharedSpaces");
        assertThat(dsfm(cached, "demo").out).doesNotContain(archive.toString());
        assertThat(dsfm(cached, "new").err).contains("creating the CDS archive");
        assertThat(dsfm(cached, "new").err).as("after the renewal").isEmpty();
    }

    @Test
    void buildsAgainWhenASourceIsNewerOrALibraryIsGone() throws Exception {
        dsfm(Map.of(), "status");
        for (String module : MODULES) {
            Path source = home.resolve(module).resolve("src/main/java/Some.java");
            Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
            assertThat(dsfm(Map.of(), "status").err).as(module).contains("building");
            age(source);
            assertThat(dsfm(Map.of(), "status").err).as(module).isEmpty();
        }

        Files.move(home.resolve(LIB), folder.resolve("gone"));
        assertThat(dsfm(Map.of(), "status").err).contains("building");
    }

    @Test
    void onlyTheDemoTheBenchmarkAndTheHelpLoadTheLab() throws Exception {
        String lib = home.resolve(LIB).toString();
        for (String command : List.of("node", "prepare", "replay data", "submit demo", "-v node", "node --help")) {
            assertThat(dsfm(Map.of(), command.split(" ", -1)).out).as(command).contains("<-cp><" + lib + "/*>");
        }
        for (String command : List.of("demo", "-v demo")) {
            assertThat(dsfm(Map.of(), command.split(" ", -1)).out)
                    .as(command)
                    .contains("<-cp><" + lib + "/*:" + lib + "/lab/*:" + lib + "/api/*>");
        }
        for (String command : List.of("bench --quick", "--help")) {
            assertThat(dsfm(Map.of(), command.split(" ", -1)).out)
                    .as(command)
                    .contains("<-cp><" + lib + "/*:" + lib + "/lab/*>");
        }
    }

    @Test
    void onlyTheExporterAndTheHelpLoadTheExporter() throws Exception {
        String lib = home.resolve(LIB).toString();
        assertThat(dsfm(Map.of(), "export").err).contains("'export' needs '" + lib + "/export'");
        Files.createDirectories(home.resolve(LIB).resolve("export"));

        assertThat(dsfm(Map.of(), "export").out)
                .contains("<-cp><" + lib + "/*:" + lib + "/export/*>", "<-Xmx512m>")
                .doesNotContain("TieredStopAtLevel");
        assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-Xms1g"), "export").out).doesNotContain("-Xmx");
        assertThat(dsfm(Map.of(), "--help").out).contains(lib + "/lab/*:" + lib + "/export/*>");
        assertThat(dsfm(Map.of(), "node").out).contains("<-cp><" + lib + "/*>");
    }

    @Test
    void anInstallationWithoutTheLabRunsEverythingElse() throws Exception {
        write(home.resolve("lib/dsfm-cli-0.1.jar"), "");

        Run demo = dsfm(Map.of(), "demo");

        assertThat(demo.exitCode).isEqualTo(2);
        assertThat(demo.err).contains("'demo' needs '" + home.resolve("lib/lab") + "'");
        assertThat(dsfm(Map.of(), "--help").out).contains("<-cp><" + home.resolve("lib") + "/*>");
    }

    @Test
    void showsHowFarTheBuildIsAndWhatIsWrong() throws Exception {
        tool("mvn", """
                cat <<'END'
                [INFO] Building DSFM client 1.0.0                               [3/7]
                [INFO] Building jar: some.jar
                [WARNING] something old
                  that takes two lines
                [ERROR] Some.java:[3,7] cannot find symbol
                  symbol: class Other

                [INFO] BUILD FAILURE
                END
                exit 1""");

        assertThat(dsfm(Map.of(), "status").err.lines().skip(1).limit(3))
                .containsExactly(
                        "  [3/7] DSFM client 1.0.0",
                        "[ERROR] Some.java:[3,7] cannot find symbol",
                        "  symbol: class Other");
    }

    /** A copy is made to keep a version while the original changes. */
    @Test
    void aCopiedTreeRunsItsOwnJars() throws Exception {
        dsfm(Map.of(), "status");
        Path copy = folder.resolve("copy");
        run(Map.of(), "cp", "-a", home.toString(), copy.toString());

        Run run = run(Map.of(), copy.resolve("dsfm").toString(), "status");

        assertThat(run.err).isEmpty();
        assertThat(run.out).contains(copy.toRealPath().resolve(LIB) + "/*");
        assertThat(run.out).doesNotContain(home.resolve(LIB).toString());
    }

    @Test
    void anotherUserRunsTheBuildOrLearnsWhatIsInTheWay() throws Exception {
        assumeTrue(asAnotherUser(Map.of(), "true").exitCode == 0, "only root can become another user");
        dsfm(Map.of(), "status");
        Path jar = home.resolve(LIB).resolve("some.jar");
        Path own = folder.resolve("own/app.jar");
        write(jar, "");
        write(own, "");
        Map<String, String> environment = Map.of("DSFM_CLASSPATH", own.toString());
        String[] status = {home.resolve("dsfm").toString(), "status"};
        run(Map.of(), "chmod", "-R", "a+rX,go-w", folder.toString());
        assertThat(asAnotherUser(environment, status).exitCode).isEqualTo(42);

        for (Path hidden : List.of(jar, jar.getParent(), jar.getParent().getParent(), own, own.getParent())) {
            run(Map.of(), "chmod", "go=", hidden.toString());
            assertThat(asAnotherUser(environment, status).err).contains("'" + hidden + "' cannot be read by user");
            run(Map.of(), "chmod", "a+rX", hidden.toString());
        }

        Files.setLastModifiedTime(
                home.resolve("pom.xml"), FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(asAnotherUser(environment, status).err).contains("is not writable", "belongs to another user");
    }

    private Run asAnotherUser(Map<String, String> environment, String... command) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("env", "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        all.addAll(List.of(command));
        return run(environment, all.toArray(String[]::new));
    }

    @Test
    void tellsThatTheBuildFailed() throws Exception {
        tool("mvn", "echo 'compile error'; exit 1");

        Run run = dsfm(Map.of(), "status");

        assertThat(run.exitCode).isEqualTo(1);
        assertThat(run.out).isEmpty();
        assertThat(run.err).contains("compile error").contains("dsfm: the build failed");
        assertThat(dsfm(Map.of(), "status").err).contains("building");
    }

    @Test
    void worksThroughALinkFromElsewhere() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), home.resolve("dsfm"));
        Path second = Files.createSymbolicLink(folder.resolve("second"), Path.of("link"));

        assertThat(run(Map.of(), second.toString(), "status").out).contains(home.resolve(LIB) + "/*");
        assertThat(run(Map.of(), link.toString(), "status").err).isEmpty();
    }

    @Test
    void leavesTheChoiceOfACollectorToTheUser() throws Exception {
        assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-Xmx2g -XX:+UseSerialGC"), "node").out)
                .contains("<-XX:+UseSerialGC>")
                .doesNotContain("G1GC", "MaxNewSize", "GCTimeRatio", "ExplicitGC");
        assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-XX:MaxGCPauseMillis=50"), "node").out)
                .contains("<-XX:+UseG1GC>")
                .doesNotContain("MaxNewSize");
        assertThat(dsfm(Map.of("JDK_JAVA_OPTIONS", "-XX:+UseZGC"), "replay").out)
                .doesNotContain("G1GC");
        assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-XX:+UseStringDeduplication -Dx=GC"), "node").out)
                .contains("<-XX:+UseG1GC>");
    }

    @Test
    void nodesLingerAfterAFatalErrorUnlessTheUserHandlesIt() throws Exception {
        assertThat(dsfm(Map.of(), "node").out)
                .contains("<-XX:OnError=sleep 0.5>")
                .doesNotContain("OnOutOfMemoryError");
        assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-XX:OnError=true -XX:+CrashOnOutOfMemoryError"), "node").out)
                .contains("<-XX:OnError=true><-XX:+CrashOnOutOfMemoryError>")
                .doesNotContain("sleep");
    }

    @Test
    void nodesAskForHugePagesWhereTheKernelHasThemAndTheUserHasNotChosen() throws Exception {
        String flag = "<-XX:+UseTransparentHugePages>";
        tool("cat", "echo 'always [madvise] never'");
        assertThat(dsfm(Map.of(), "node").out).contains(flag);
        assertThat(dsfm(Map.of(), "status").out).doesNotContain(flag);
        for (String own : List.of("-XX:-UseTransparentHugePages", "-XX:+UseLargePages", "-XX:+UseZGC")) {
            assertThat(dsfm(Map.of("JDK_JAVA_OPTIONS", own), "node").out)
                    .contains("<node>")
                    .doesNotContain(flag);
        }

        for (String without : List.of("echo 'always madvise [never]'", "exit 1")) {
            tool("cat", without);
            assertThat(dsfm(Map.of(), "node").out).contains("<node>").doesNotContain(flag);
        }
    }

    @Test
    void choosesOptionsByCommandAndVersion() throws Exception {
        String node = dsfm(Map.of("DSFM_JAVA_OPTS", "-Xmx2g  -Dx=y"), "node").out;
        assertThat(node)
                .contains("<-XX:+UseG1GC>", "<-XX:MaxNewSize=32m>", "<-XX:+ExplicitGCInvokesConcurrent>")
                .contains("<-Xmx2g><-Dx=y><-cp>")
                .contains("<-Ddsfm.home=" + home + ">")
                .contains("<--add-opens><java.base/sun.nio.ch=ALL-UNNAMED>")
                .doesNotContain("sun-misc-unsafe");
        assertThat(dsfm(Map.of(), "replay", "data").out)
                .contains("<-XX:+UseG1GC>")
                .doesNotContain("TieredStopAtLevel");

        java("25");
        String status = dsfm(Map.of(), "status").out;
        assertThat(status)
                .contains("<-XX:TieredStopAtLevel=1>")
                .contains("<--sun-misc-unsafe-memory-access=allow>")
                .contains("<--enable-native-access=ALL-UNNAMED>");
    }

    @Test
    void compilersLeaveFewProcessorsToTheNodes() throws Exception {
        Path limit = Path.of("/sys/fs/cgroup/cpu.max"); // of a container, which counts too
        boolean isLimited = Files.exists(limit) && !Files.readString(limit).startsWith("max");
        for (String processors : isLimited ? List.of("2") : List.of("2", "64")) {
            tool("getconf", "echo 64"); // of the machine, of which `taskset` may allow fewer
            tool("nproc", "echo " + processors);
            boolean isFew = processors.equals("2");

            assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-Dx=y"), "demo").out)
                    .contains("<-XX:+UseG1GC>" + (isFew ? "<-XX:TieredStopAtLevel=1>" : "") + "<-Dx=y><-cp>");
            assertThat(dsfm(Map.of("DSFM_JAVA_OPTS", "-Dx=y"), "node").out)
                    .contains((isFew ? "<-XX:InlineSmallCode=500><-XX:FreqInlineSize=100>" : "<-XX:GCTimeRatio=1>")
                            + "<-Dx=y><-cp>");
            assertThat(dsfm(Map.of(), "prepare").out.contains("<-XX:InlineSmallCode=500>"))
                    .as("the training compiles as nodes do")
                    .isEqualTo(isFew);
            assertThat(dsfm(Map.of(), "bench").out.contains("<-XX:InlineSmallCode=500>"))
                    .as("so do the servers of the benchmark")
                    .isEqualTo(isFew);
        }
    }

    @Test
    void keepsTheUsersJarsOffTheClassPath() throws Exception {
        assertThat(dsfm(Map.of("DSFM_CLASSPATH", "/mine.jar:/other"), "node").out)
                .contains("<-Ddsfm.classpath=/mine.jar:/other>", "<-cp><" + home);
    }

    @Test
    void runsInstalledJarsWithoutBuilding() throws Exception {
        write(home.resolve("lib/dsfm-ratis-0.1.jar"), "");
        tool("mvn", "exit 1");

        Run run = dsfm(Map.of(), "status");

        assertThat(run.err).isEmpty();
        assertThat(run.out).contains("<-cp><" + home.resolve("lib") + "/*>");
    }

    @Test
    void runsFromAnUnpackedArchive() throws Exception {
        write(home.resolve("lib/dsfm-cli-0.1.jar"), "");
        Files.createDirectories(home.resolve("bin"));
        Files.move(home.resolve("dsfm"), home.resolve("bin/dsfm"));

        Run run = run(Map.of(), home.resolve("bin/dsfm").toString(), "status");

        assertThat(run.err).isEmpty();
        assertThat(run.out).contains("<-Ddsfm.home=" + home + ">").contains("<-cp><" + home.resolve("lib") + "/*>");
    }

    @Test
    void namesAnArchiveOfClassesForThisJavaAndTheseJars() throws Exception {
        write(home.resolve("lib/dsfm-cli-0.1.jar"), "");
        Map<String, String> cached =
                Map.of("DSFM_CACHE", folder.resolve("cache").toString());
        String first = archive(dsfm(cached, "node").out);
        assertThat(first).startsWith(folder.resolve("cache").toString());
        assertThat(dsfm(cached, "status").out).doesNotContain("archive").doesNotContain("Archive");

        writeArchive(Path.of(first));
        assertThat(dsfm(cached, "status").out).contains("<-XX:SharedArchiveFile=" + first + ">");
        write(Path.of(first), "cut");
        assertThat(dsfm(cached, "node").out).contains(first).doesNotContain("SharedArchiveFile");
        writeArchive(Path.of(first));
        assertThat(dsfm(Map.of("DSFM_CACHE", "off"), "node").out).doesNotContain("rchive");
        for (String own : List.of("-Xshare:off", "-XX:SharedArchiveFile=mine")) {
            Map<String, String> both = new HashMap<>(cached);
            both.put("DSFM_JAVA_OPTS", "-Xmx1g " + own);
            assertThat(dsfm(both, "node").out).doesNotContain(first);
        }

        Map<String, String> withFolder = new HashMap<>(cached);
        withFolder.put("DSFM_CLASSPATH", folder.toString());
        assertThat(dsfm(withFolder, "node").out)
                .as("it does not depend on the application")
                .contains("<-XX:SharedArchiveFile=" + first + ">");

        java("17.0.16");
        assertThat(archive(dsfm(cached, "node").out)).isNotEqualTo(first);
        java("25");
        String newer = archive(dsfm(cached, "node").out);
        writeArchive(Path.of(newer));
        assertThat(dsfm(cached, "node").out)
                .contains("<-XX:AOTCache=" + newer + ">", "<-XX:Tier2ProfileDelayFactor=1>");
        java("27");
        writeArchive(Path.of(archive(dsfm(cached, "node").out)));
        assertThat(dsfm(cached, "node").out)
                .as("a JVM does not start with a flag that it does not know")
                .contains("<-XX:AOTCache=")
                .doesNotContain("ProfileDelayFactor");

        for (String bad : List.of("cache", "/a:b")) {
            Run refused = dsfm(Map.of("DSFM_CACHE", bad), "node");
            assertThat(refused.exitCode).isEqualTo(2);
            assertThat(refused.err).contains("DSFM_CACHE is '" + bad + "'; accepted: ");
        }
    }

    @Test
    void noArchiveIsPreparedForAJarThatIsMissing() throws Exception {
        write(home.resolve("lib/dsfm-cli-0.1.jar"), "");
        Path jar = folder.resolve("typo.jar");

        Run refused = dsfm(Map.of("DSFM_CACHE", folder.toString(), "DSFM_CLASSPATH", jar.toString()), "prepare");

        assertThat(refused.exitCode).isEqualTo(2);
        assertThat(refused.err).contains("DSFM_CLASSPATH has '" + jar + "', which does not exist");
    }

    @Test
    void theNewerOfAnImagesArchiveAndTheUsersCounts() throws Exception {
        write(home.resolve("lib/dsfm-cli-0.1.jar"), "");
        Map<String, String> cached =
                Map.of("DSFM_CACHE", folder.resolve("cache").toString());
        Path own = Path.of(archive(dsfm(cached, "node").out));
        Path ofImage = home.toRealPath().resolve("cache").resolve(own.getFileName());
        writeArchive(ofImage);
        Files.setLastModifiedTime(ofImage, FileTime.fromMillis(20_000));

        assertThat(archive(dsfm(cached, "node").out)).isEqualTo(ofImage.toString());
        assertThat(archive(dsfm(cached, "prepare").out)).isEqualTo(own.toString());
        writeArchive(own);
        assertThat(archive(dsfm(cached, "node").out)).isEqualTo(own.toString());
        Files.setLastModifiedTime(own, FileTime.fromMillis(10_000));
        assertThat(archive(dsfm(cached, "node").out)).isEqualTo(ofImage.toString());
    }

    private static void writeArchive(Path file) throws IOException {
        write(file, "classes");
        write(Path.of(file + ".txt"), "origin\nbytes=7\ncrc32c=0\n");
    }

    private static String archive(String called) {
        Matcher file = Pattern.compile("<-Ddsfm\\.class-archive=([^>]*)>").matcher(called);
        assertThat(file.find()).as(called).isTrue();
        return file.group(1);
    }

    @Test
    void whereJarsAreBuiltNodesMakeNoArchiveOfClasses() throws Exception {
        Map<String, String> cached =
                Map.of("DSFM_CACHE", folder.resolve("cache").toString());

        assertThat(dsfm(cached, "node").out).doesNotContain("rchive");
        assertThat(archive(dsfm(cached, "prepare").out)).isNotEmpty();
    }

    @Test
    void refusesAJavaThatIsTooOldOrMissing() throws Exception {
        java("11.0.2");
        Run old = dsfm(Map.of(), "status");
        assertThat(old.exitCode).isEqualTo(2);
        assertThat(old.err).contains("is Java 11.0.2; accepted: 17 or newer");

        java("1.8.0_292");
        assertThat(dsfm(Map.of(), "status").err).contains("is Java 1.8.0_292");

        Run missing = dsfm(Map.of("JAVA_HOME", "/nowhere"), "status");
        assertThat(missing.exitCode).isEqualTo(2);
        assertThat(missing.err).contains("JAVA_HOME is '/nowhere'");
    }

    private void java(String version) throws IOException {
        tool("bin/java", "printf '<%s>' \"$@\"; echo; exit 42");
        write(tools.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    }

    private void tool(String name, String script) throws IOException {
        Path file = tools.resolve(name);
        write(file, "#!/bin/bash\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void age(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2001-01-01T00:00:00Z")));
    }

    private record Run(int exitCode, String out, String err) {}

    private Run dsfm(Map<String, String> environment, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(home.resolve("dsfm").toString()));
        command.addAll(List.of(arguments));
        return run(environment, command.toArray(String[]::new));
    }

    private Run run(Map<String, String> environment, String... command) throws Exception {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("DSFM_"));
        builder.environment().put("PATH", tools + ":/usr/bin:/bin");
        builder.environment().put("JAVA_HOME", tools.toString());
        builder.environment().putAll(environment);
        int exitCode = builder.start().waitFor();
        return new Run(exitCode, Files.readString(out, UTF_8), Files.readString(err, UTF_8));
    }
}
