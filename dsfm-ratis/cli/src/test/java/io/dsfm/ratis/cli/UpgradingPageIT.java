package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.Tutorial.Command;
import io.dsfm.ratis.cli.Tutorial.Source;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of docs/guides/upgrading.md bring a group from one release to the next, while a client goes on adding and misses
 * nothing.
 */
final class UpgradingPageIT {

    private static final Path DOCUMENT = Path.of("../../docs/guides/upgrading.md");
    private static final String SECTION = "Upgrade a low-level state machine";
    private static final Path RUNNING = Path.of("../../docs/operating/running.md");
    private static final Path NEXT = Path.of("src/test/resources/counter-2");
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** Of the event that tells of a fee. */
    private static final int FEE = 2;

    @TempDir
    private Path directory;

    /** What the commands are typed in: a folder with a group of one variant that has data. */
    private List<Command> preparation(Path jar, Path restart) {
        return Stream.of(
                        "./dsfm new ../counter >/dev/null",
                        "cd ../counter",
                        "mvn -q package",
                        "sed -i 's/^variants:.*/variants: [long]/' n?.yaml",
                        "cp '" + jar + "' '" + restart + "' .",
                        "for n in n1 n2 n3; do ./dsfm node --config $n.yaml >$n.log 2>&1 & echo $! >$n.pid; done",
                        "./dsfm submit --config n1.yaml --deadline 1m add 100 >/dev/null",
                        // The page's first command replaces n1.yaml, which is missing for a moment.
                        "cp n1.yaml client.yaml && touch started")
                .map(line -> new Command(line, List.of()))
                .toList();
    }

    private Path nextRelease() throws Exception {
        Path classes = directory.resolve("classes");
        JavaFolder.compile(NEXT.resolve("java"), classes);
        Path jar = directory.resolve("counter-2.jar");
        int exitCode = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "--create",
                        "--file",
                        jar.toString(),
                        "-C",
                        classes.toString(),
                        ".",
                        "-C",
                        NEXT.resolve("resources").toString(),
                        ".");
        assertThat(exitCode).isZero();
        return jar;
    }

    @Test
    void listingsAreOfTheReleaseThatIsUsed() throws Exception {
        Map<String, String> files;
        try (Stream<Path> sources = Files.walk(NEXT.resolve("java"))) {
            files = sources.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(file -> file.getFileName().toString(), UpgradingPageIT::text));
        }
        List<Source> listings =
                Tutorial.parse(Tutorial.section(DOCUMENT, SECTION)).sources();

        assertThat(listings).hasSize(4);
        for (Source listing : listings) {
            assertThat(files.get(listing.path())).as(listing.path()).contains(listing.text());
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** A reader whom the command tells that a candidate has compared nothing yet tries again. */
    private static String onceCompared(String activate) {
        return "until " + activate
                + " >said 2>refused; status=$?; ((status == 0)) || ! grep -q 'compared no input' refused;"
                + " do sleep 1; done; cat said; cat refused >&2; ((status == 0))";
    }

    @Test
    @Timeout(960)
    @Tag("extended")
    void oneRollingRestartLeadsToTheNextVersionWithoutAStop() throws Exception {
        Tutorial page = Tutorial.parse(Tutorial.section(DOCUMENT, SECTION));
        Source restart = Tutorial.read(RUNNING).sources().stream()
                .filter(source -> source.path().equals("restart"))
                .findFirst()
                .orElseThrow();
        Path script = Files.writeString(
                directory.resolve("restart"), restart.text().replace("./dsfm node ", "./dsfm node --no-warm-up "));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        List<Command> commands = new ArrayList<>(preparation(nextRelease(), script));
        assertThat(page.commands()).hasSize(7);
        for (Command command : page.commands()) {
            if (command.line().startsWith("./dsfm differences")) { // a reader would look again after a while too
                commands.add(new Command("until " + command.line() + " | grep -q fees; do sleep 1; done", List.of()));
            }
            // in the node: six processes more would have to share the machine
            String line = command.line().replace("role: shadow}", "role: shadow, process: none}");
            commands.add(new Command(line.startsWith("./dsfm activate") ? onceCompared(line) : line, command.output()));
        }
        commands.add(new Command("touch ended", List.of()));
        commands.add(new Command("until [[ -e left ]]; do sleep 0.1; done", List.of()));
        commands.add(new Command("pids=$(cat n1.pid n2.pid n3.pid); kill $pids", List.of()));
        commands.add(new Command("while kill -0 $pids 2>/dev/null; do sleep 0.1; done", List.of()));
        Path folder = directory.resolve("counter");
        CompletableFuture<List<Result>> added = CompletableFuture.supplyAsync(() -> addUntilTheEnd(folder));

        try (Terminal terminal = new Terminal(directory)) {
            terminal.run(commands);
        }

        List<Result> results = added.get(10, TimeUnit.SECONDS);
        assertThat(results).hasSizeGreaterThan(100);
        long value = 0;
        boolean isNext = false;
        for (Result result : results) {
            long next = ByteBuffer.wrap(result.reply()).getLong(1);
            // The commands add 5 twice.
            assertThat(next - value).isIn(value == 0 ? List.of(101L, 106L) : List.of(1L, 6L));
            value = next;
            boolean hasFee = result.events().stream().anyMatch(event -> event.type() == FEE);
            assertThat(hasFee || !isNext).as("never again by the old rules").isTrue();
            isNext = hasFee;
        }
        assertThat(isNext).isTrue();
        assertThat(value).isEqualTo(110 + results.size());
    }

    /** Adds 1 again and again, from when the group has data until the last command was typed. */
    private static List<Result> addUntilTheEnd(Path folder) {
        try {
            while (!Files.exists(folder.resolve("started"))) {
                LockSupport.parkNanos(50_000_000);
            }
            NodeConfig config = NodeConfigReader.read(folder.resolve("client.yaml"));
            List<Result> results = new ArrayList<>();
            try (GroupClient client = GroupClient.connect(new ClientOptions(
                    config.members().stream()
                            .map(NodeConfig.Member::clientAddress)
                            .toList(),
                    config.group(),
                    77,
                    1,
                    PATIENCE))) {
                while (!Files.exists(folder.resolve("ended"))) {
                    byte[] one = ByteBuffer.allocate(8).putLong(0, 1).array();
                    results.add(client.submit(one).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
                    LockSupport.parkNanos(20_000_000); // the commands need the processors too
                }
            }
            Files.createFile(folder.resolve("left"));
            return results;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
