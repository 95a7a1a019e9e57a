package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cli.Tutorial.Command;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The tutorial and the guides that build on it, as a reader would follow them: the listings are what {@code dsfm new} writes, that compiles without a
 * warning and passes its own tests, and the commands print what the pages say, with three nodes of which one is killed.
 */
final class FirstStateMachineIT {

    private static final Path TUTORIAL = Path.of("../../docs/start/tutorial.md");
    private static final Path COUNTER = Path.of("../../docs/start/state-machine.md");
    private static final Path DEPLOY = Path.of("../../docs/start/deploy.md");
    private static final Path TIMERS = Path.of("../../docs/guides/timers.md");
    /** Two nodes begin a group without the third, which a reader does not overtake, and a script may. */
    private static final String AWAIT_ALL_NODES = """
            for n in n1 n2 n3; do
                until (
                    port=$(sed -n 's|.*live page is http://127.0.0.1:\\([0-9]*\\)/|\\1|p' $n.log)
                    [[ -n $port ]] && exec 3<>/dev/tcp/127.0.0.1/$port &&
                        printf 'GET /readyz HTTP/1.1\\r\\nHost: 127.0.0.1:%s\\r\\n\\r\\n' $port >&3 &&
                        read -r _ status _ <&3 && [[ $status == 200 ]]
                ); do sleep 0.2; done
            done""";
    /** Where a reader would repeat the command. */
    private static final String AWAIT_SHADOWS =
            "for i in {1..30}; do ./dsfm activate --dry-run 2 >/dev/null 2>&1 && break; sleep 1; done";

    /** A node's API port serves the methods of the version that is active. A follower activates it a moment later. */
    private static final String CALL_NEW_METHOD = """
            for i in {1..60}; do
                curl -sf http://127.0.0.1:6103/com.example.ledger.Ledger/Withdraw \\
                    -H 'content-type: application/json' -H 'idempotency-key: new' -d '{"id": 2, "cents": 50}' && break
                sleep 1
            done""";

    @TempDir
    private Path directory;

    @Test
    void listingsAreTheFilesThatAreWritten() throws Exception {
        List<Tutorial.Source> listings = new ArrayList<>();
        for (Path page : List.of(TUTORIAL, COUNTER, TIMERS)) {
            listings.addAll(Tutorial.read(page).sources());
        }
        Map<String, String> files = Stream.of(Sample.values())
                .flatMap(sample -> files(sample).entrySet().stream())
                .filter(file -> file.getKey().startsWith("src/"))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (counter, keyValue) -> counter));

        assertThat(listings).hasSizeGreaterThan(5);
        for (Tutorial.Source source : listings) {
            assertThat(files).as("a listing's path").containsKey(source.path());
            assertThat(files.get(source.path())).as(source.path()).contains(source.text());
        }
    }

    /** So the call in the project's README is the one that {@link #tutorialPrintsWhatItSays} runs. */
    @Test
    void ledgersReadmeShowsTheTutorialsCurlCall() throws Exception {
        String call = Tutorial.read(TUTORIAL).commands().stream()
                .map(Command::line)
                .filter(line -> line.startsWith("pay() "))
                .map(line -> line.substring(line.indexOf("curl"), line.lastIndexOf(';')))
                .findFirst()
                .orElseThrow()
                .replace("$1", "http://127.0.0.1:6101");

        assertThat(files(Sample.LEDGER).get("README.md").replace("\\\n", "")).containsIgnoringWhitespaces(call);
    }

    @ParameterizedTest
    @EnumSource(names = {"COUNTER", "KEY_VALUE"}) // other tests build the ledger and the engine with Maven
    @Timeout(300)
    void sampleCompilesWithoutWarningAndPassesItsOwnTests(Sample sample) throws Exception {
        new SampleFolder(sample, "app", sample.packageName(), "").write(directory);
        Path classes = directory.resolve("target/classes");

        JavaFolder.compile(directory.resolve("src"), classes);

        List<String> tests;
        try (Stream<Path> files = Files.walk(directory.resolve("src/test/java"))) {
            tests = files.map(file ->
                            directory.resolve("src/test/java").relativize(file).toString())
                    .filter(file -> file.endsWith("Test.java"))
                    .map(file -> file.replace(".java", "").replace('/', '.'))
                    .toList();
        }
        assertThat(tests).isNotEmpty();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                Terminal.CHEAP,
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"),
                SampleTests.class.getName()));
        command.addAll(tests);
        Path said = directory.resolve("said");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(said)).isZero();
    }

    @Test
    @Timeout(960)
    @Tag("extended")
    void tutorialPrintsWhatItSays() throws Exception {
        assumeTrue(Programs.find("curl").isPresent(), "no curl on the PATH; .ci/run installs it");
        run(Terminal.withMaven(directory), TUTORIAL);

        assertThat(directory.resolve("ledger/target/surefire-reports/com.example.ledger.LedgerTest.txt"))
                .content()
                .contains("Tests run: 2, Failures: 0, Errors: 0");
    }

    @Test
    @Timeout(960)
    @Tag("extended")
    void counterGuidePrintsWhatItSays() throws Exception {
        run(new Terminal(directory), COUNTER, DEPLOY);
    }

    @Test
    @Timeout(960)
    @Tag("extended")
    void timersGuidePrintsWhatItSays() throws Exception {
        run(new Terminal(directory), TIMERS);
    }

    /** Runs the commands of the pages in one terminal session. */
    private static void run(Terminal terminal, Path... pages) throws Exception {
        List<Command> listed = new ArrayList<>();
        for (Path page : pages) {
            listed.addAll(Tutorial.read(page).commands());
        }
        assertThat(listed).hasSizeGreaterThan(10);
        List<Command> commands = new ArrayList<>();
        for (Command command : listed) {
            if (Stream.of("./dsfm transfer", "pay() ", "./dsfm query --config n1.yaml value")
                    .anyMatch(command.line()::startsWith)) {
                commands.add(new Command(AWAIT_ALL_NODES, List.of()));
            } else if (command.line().equals("./dsfm activate 2")) {
                commands.add(new Command(AWAIT_SHADOWS, List.of()));
            }
            commands.add(command);
            if (command.line().startsWith("./dsfm submit Withdraw")) {
                commands.add(new Command(CALL_NEW_METHOD, List.of("...200...")));
            }
        }

        try (terminal) {
            terminal.run(commands);
        }
    }

    private static Map<String, String> files(Sample sample) {
        try {
            return new SampleFolder(sample, sample.folder(), sample.packageName(), "").files();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
