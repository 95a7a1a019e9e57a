package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm check} from the unpacked archive, on projects from {@code dsfm new}. */
@Timeout(900)
final class CheckIT {

    private static final Path NODE_MODULE = Path.of("../../node").toAbsolutePath();
    private static final int FAILED = 5;

    private static final String LEDGER_TABLE = "private final Table<Long, Account> accounts;";
    private static final String LEDGER_OPENS = "setCents(request.getCents()).build();\n        accounts.put";

    @TempDir
    private static Path elsewhere;

    private static Path home;
    private static SampleProject ledger;
    private static SampleProject counter;

    @BeforeAll
    @Timeout(900)
    static void createProjects() throws Exception {
        home = Programs.unpackInto(elsewhere);
        ledger = SampleProject.create(home, "ledger");
        counter = SampleProject.create(home, "counter");
        counter.prepare();
        for (SampleProject project : List.of(ledger, counter)) {
            Run built = project.maven("package", "-DskipTests");
            assertThat(built.exitCode()).as(built.output()).isZero();
        }
    }

    @Test
    @Tag("extended")
    void theLedgerPassesAllFaultsAsAJUnitTest() throws Exception {
        Run test = ledger.maven("test", "-Dtest=LedgerCheck");

        assertThat(test.exitCode()).as(test.output()).isZero();
        assertThat(test.output())
                .containsPattern("PASSED: [\\d,]+ calls under 7 faults .* all 3 instances")
                .containsPattern("invariants +'no overdraft'")
                .containsPattern("snapshot transfer +n. lost its data, and installed")
                .containsPattern("(?m)^Transfer +[1-9]")
                .doesNotContain("warning:");
        assertThat(timeline(ledger, test)).content().contains("PASSED", "power cut on all nodes", "class=\"op ok\"");
    }

    @Test
    @Tag("extended")
    void theMatchingEnginePassesWithBothVariants() throws Exception {
        Run check = counter.check(
                "--jar", library(home, "sample-matching-engine").toString(), "--faults", "partition,power,snapshot");

        assertThat(check.exitCode()).as(check.output()).isZero();
        assertThat(check.output())
                .contains("all 6 instances", "installed the leader's snapshot")
                .containsPattern("(?m)^cancel +[1-9]");
    }

    @Test
    @Tag("extended")
    void theRocksDbSamplePassesItsTestsAndRestartsFromACheckpoint() throws Exception {
        SampleProject store = SampleProject.create(home, "rocksdb");
        Run built = store.maven("package");
        assertThat(built.exitCode()).as(built.output()).isZero();

        Run check = store.check("--faults", "power-all,snapshot");

        assertThat(check.exitCode()).as(check.output()).isZero();
        assertThat(check.output()).contains("all 5 instances").doesNotContain("warning:");
        assertThat(timeline(store, check).resolveSibling("n3/node.log"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("source=local snapshot");
    }

    /** The project has the same application and variant names as the engine in {@code lib/}. */
    @Test
    @Tag("extended")
    void aChangedEngineProjectRunsInsteadOfTheBundledEngine() throws Exception {
        SampleProject engine = SampleProject.create(home, "matching-engine");
        Path limits = engine.folder().resolve("src/main/java/com/example/matching/domain/Limits.java");
        Files.writeString(limits, Files.readString(limits).replace("MAX_SYMBOLS = 10_000", "MAX_SYMBOLS = 3"));
        Run built = engine.maven("verify", "-Dtest=ArchitectureTest,CodecTest");
        assertThat(built.exitCode()).as(built.output()).isZero();

        Run check = engine.check("--faults", "power");

        assertThat(check.exitCode()).as(check.output()).isZero();
        assertThat(timeline(engine, check).resolveSibling("calls.txt"))
                .content()
                .contains("TOO_MANY_SYMBOLS");
    }

    @Test
    @Tag("extended")
    void aDeployFromAnEarlierJarPassesWithCallsFromAFile() throws Exception {
        Path next = ledger.jarWith(
                "next.jar",
                "Ledger",
                "version = 1",
                "version = 2",
                "cents must be positive",
                "cents must be above zero");
        Path calls = Files.writeString(elsewhere.resolve("calls.txt"), """
                Open {"id": 1, "cents": 1000000}
                Open {"id": 2}
                Transfer {"from": 1, "to": 2, "cents": 1}
                Transfer {"from": 1, "to": 2}
                query GetAccount {"id": 2}
                """);

        Run check = ledger.check(
                "--jar",
                next.toString(),
                "--from",
                ledger.jar().toString(),
                "--calls",
                calls.toString(),
                "--faults",
                "power",
                "--seed",
                "267056905"); // a follower is down during the whole deploy

        assertThat(check.exitCode()).as(check.output()).isZero();
        assertThat(timeline(ledger, check).resolveSibling("calls.txt"))
                .content()
                .containsSubsequence("cents must be positive", "cents must be above zero");
    }

    @Test
    @Tag("extended")
    void findsAHandlerThatReadsTheClock() throws Exception {
        Path jar = ledger.jarWith(
                "clock.jar", "Ledger", LEDGER_OPENS, "setCents(System.currentTimeMillis()).build(); accounts.put");

        assertFails(ledger, jar, "Open", "reads the clock", "Ledger.open uses java.lang.System.currentTimeMillis");
    }

    @Test
    void findsStateInAField() throws Exception {
        Path jar = ledger.jarWith(
                "field.jar",
                "Ledger",
                LEDGER_TABLE,
                LEDGER_TABLE + " private long opened;",
                LEDGER_OPENS,
                "setCents(++opened).build(); accounts.put");

        assertFails(ledger, jar, "Open", "keeps state in a field", "com.example.ledger.Ledger.opened");
    }

    @Test
    @Tag("extended")
    void findsASnapshotThatOmitsSomething() throws Exception {
        Path jar = counter.jarWith("omits.jar", "LongCounter", "writeLong(value)", "writeLong(0)");

        assertFails(counter, jar, "add", "the snapshot omits", "another digest once it is restored");
    }

    @Test
    @Tag("extended")
    void findsAVariantThatDiffers() throws Exception {
        Path jar = counter.jarWith("differs.jar", "LongCounter", "if (added != 0)", "if (added > 0)");

        assertFails(counter, jar, "add", "a variant differs", "add -");
    }

    @Test
    @Tag("extended")
    void anApplicationThatExitsDoesNotChooseTheExitCode() throws Exception {
        Path jar = counter.jarWith("exits.jar", "LongCounter", "value = sum;", "System.exit(0);");

        assertFails(counter, jar, "add", "System.exit, at com.example.counter.LongCounter.execute");
    }

    @Test
    @Tag("extended")
    void findsTheInjectedStaleReadInANode(@TempDir Path folder) throws Exception {
        SampleProject onBuggyNodes = new SampleProject(Programs.unpackInto(folder), counter.folder(), counter.name());
        Matcher bug = Pattern.compile("bug: stale-read\nclass: (.*)\nfind: (.*)\nreplace: (.*)\n")
                .matcher(Files.readString(Path.of("../../lab/faults/src/test/resources/injected-bugs.txt")));
        assertThat(bug.find()).isTrue();
        Path source = NODE_MODULE.resolve(
                "src/main/java/io/dsfm/ratis/" + bug.group(1).replace('.', '/') + ".java");
        SampleProject.patch(
                library(onBuggyNodes.home(), "dsfm-node-runtime"),
                source,
                counter.libraries(),
                bug.group(2),
                bug.group(3));

        Run check = onBuggyNodes.check("--jar", counter.jar().toString(), "--faults", "isolated-leader");

        assertThat(check.exitCode()).as(check.output()).isEqualTo(FAILED);
        assertThat(check.output()).contains("FAILED: stale read", "a fault in DSFM, not in your application");
    }

    private static void assertFails(SampleProject project, Path jar, String method, String... texts) throws Exception {
        Run check = project.check("--jar", jar.toString(), "--faults", "snapshot", "--seed", "1");

        assertThat(check.exitCode()).as(check.output()).isEqualTo(FAILED);
        assertThat(check.output()).containsPattern("method +" + method + "\n").contains(texts);
        assertThat(timeline(project, check)).content().contains("FAILED", "first wrong call");
    }

    private static Path timeline(SampleProject project, Run check) {
        Matcher path = Pattern.compile("timeline +(.*\\.html)").matcher(check.output());
        assertThat(path.find()).as(check.output()).isTrue();
        return project.folder().resolve(path.group(1));
    }

    private static Path library(Path installation, String prefix) throws Exception {
        try (Stream<Path> jars = Files.list(installation.resolve("lib"))) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
