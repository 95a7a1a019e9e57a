package io.dsfm.ratis.cli;

import static io.dsfm.ratis.cli.ShardNodes.requireExit;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import example.names.Names;
import io.dsfm.ratis.cli.data.TableRun;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that take a shard map, except for {@code deploy}. The tests share three shards, and each has its own keys. */
@Tag("slow")
@Timeout(300)
final class ShardCommandsTest {
    private static final String HEAP = "variants: [heap]\n";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** For a command that has to wait out its deadline. Nothing is asserted about the shards that are up. */
    private static final String SHORT = "--deadline=500ms";

    private static ShardNodes shards;

    @TempDir
    Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        shards = new ShardNodes(data, 3, HEAP);
        shards.start();
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @Test
    void statusHasOneRowPerShard() throws IOException {
        assertThat(shards.run(0, "status").out().lines().limit(4).map(line -> line.replaceAll(" +", " ")))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("SHARD STATE NODES LEADER VERSION"),
                        line -> assertThat(line).startsWith("names-0 ok 1/1 n1 1 "),
                        line -> assertThat(line).startsWith("names-1 ok 1/1 n1 1 "),
                        line -> assertThat(line).startsWith("names-2 ok 1/1 n1 1 "));
        JsonNode json = JSON.readTree(shards.run(0, "status", "--json").out());
        assertThat(json.at("/shards/2/state").asText()).isEqualTo("ok");
        assertThat(json.at("/shards/2/nodes/0/group").asText()).isEqualTo("names-2");
    }

    @Test
    void anyCommandActsOnTheNamedShardWhateverTheConfigurationsGroup() {
        String config = "--config=" + shards.config(0);

        assertThat(shards.run(0, "status", "--shard=names-1", config).out()).startsWith("group names-1,");
        assertThat(shards.run(0, "member", "list", "--shard=names-2").out()).contains(shards.address(2));
        assertThat(CommandRun.of("status", config, "--deadline=2m").out()).startsWith("group names-0,");
    }

    @Test
    void refusesOptionsThatNeedOneGroup() throws IOException {
        String config = "--config=" + shards.config(0);

        assertThat(shards.run(2, "tail").err()).contains("requires --shard NAME", "names-0, names-1, names-2");
        assertThat(shards.run(2, "status", "--shard=names-3").err()).contains("found 'names-3'");
        assertThat(shards.run(2, "status", "--self", config).err()).contains("takes no --shards");
        assertThat(shards.run(2, "status", "-n", shards.address(0)).err()).contains("mutually exclusive");
        assertThat(shards.run(2, "status", "--group-id=0123456789abcdef").err()).contains("names one group");
        assertThat(shards.run(2, "query", "--from=n1", "Find").err()).contains("requires --shard NAME");
        assertThat(table(2, "list", "--at=1", config).err()).contains("take no --shards");
        assertThat(shards.run(2, "status", "--shards=" + folder.resolve("none")).err())
                .contains("none");
        assertThat(shards.run(2, "status", shards.otherMap("{name: a}")).err()).contains("addresses");
        assertThat(requireExit(2, CommandRun.of("status", config, "--shard=names-0"))
                        .err())
                .contains("--shard requires --shards");
    }

    @Test
    void submitAndQueryFindTheOwner() {
        for (int shard = 0; shard < 3; shard++) {
            int key = shards.keyOf(shard, 100);

            assertThat(shards.run(0, "submit", "Add", row(key, "ann")).out()).contains("ann");

            assertThat(shards.run(0, "query", "Find", row(key, "")).out()).contains("ann");
            assertThat(table(0, "get", "names", "" + key, "--json").out())
                    .contains("\"shard\": \"names-" + shard + "\"", "ann");
        }
        assertThat(shards.run(2, "submit", "Put", row(1, "")).err()).contains("no shard key", "--shard NAME");
        assertThat(table(1, "get", "names", "99").err()).contains("no such row");
    }

    @Test
    void printsTheResultsOfLinesInInputOrder() {
        List<String> lines = new ArrayList<>(List.of("Put " + row(1, ""), "Add {"));
        IntStream.range(200, 230).forEach(key -> lines.add("Add " + row(key, "n" + key)));

        CommandRun run = CommandRun.of(Map.of(), String.join("\n", lines), shards.arguments("submit", "-"));

        List<String> printed = requireExit(2, run).out().lines().toList();
        assertThat(printed).hasSameSizeAs(lines);
        assertThat(printed.subList(0, 2)).allMatch(line -> line.startsWith("error\t"));
        IntStream.range(200, 230)
                .forEach(key -> assertThat(printed.get(key - 198)).contains("\"n" + key + "\""));
    }

    @Test
    void getPrintsTheRowOfEveryShardThatHasTheKey() {
        shards.run(0, "submit", "--shard=names-0", "Put", row(300, "zero"));
        shards.run(0, "submit", "--shard=names-2", "Put", row(300, "two"));

        CommandRun run = table(0, "get", "names", "300");

        assertThat(run.out()).hasLineCount(2).containsSubsequence("zero", "two");
        assertThat(run.err()).containsSubsequence("found in names-0", "found in names-2");
    }

    @Test
    void loadsEachRowOnceAcrossAKillAndDumpsThemInKeyOrder() throws Exception {
        StringBuilder text = new StringBuilder("number,name\n");
        List<Integer> accepted = new ArrayList<>();
        List<String> rejected = new ArrayList<>(List.of("\ufeff#line"));
        for (int key = 1000, line = 2; key < 1400; key++, line++) {
            boolean isMalformed = key % 7 == 0;
            boolean isTaken = key % 5 == 0;
            String name = key == 1201 ? "trigger" : isTaken ? "\"taken\n twice\"" : "n" + key;
            text.append(isMalformed ? "x" : key).append(',').append(name).append('\n');
            if (isMalformed || isTaken) {
                rejected.add("" + line);
            } else {
                accepted.add(key);
            }
            line += isTaken ? 1 : 0;
        }
        Path file = Files.writeString(folder.resolve("names.csv"), text);
        String[] load = {"submit", "--file=" + file, "Add", "--window=16"};
        killAtTrigger(load);

        CommandRun run = shards.run(9, load);

        String summary = "rows=400, accepted=" + accepted.size() + ", rejected=" + (400 - accepted.size());
        assertThat(run.out().strip()).isEqualTo(summary);
        Path rejections = Path.of(file + ".load", "rejected.csv");
        assertThat(Files.readAllLines(rejections).stream()
                        .filter(line -> !line.startsWith(" twice"))
                        .map(line -> line.split(",", -1)[0].replace("\"", "")))
                .isEqualTo(rejected);
        CommandRun dump = table(0, "dump", "names", "--format=csv");
        assertThat(dump.out()).containsOnlyOnce("key,row");
        assertThat(dump.out()
                        .lines()
                        .skip(1)
                        .map(line -> Integer.valueOf(line.split(",", -1)[0]))
                        .filter(key -> key >= 1000 && key < 1400))
                .isEqualTo(accepted);
        assertThat(dump.err()).contains("of names-0", "of names-2", "not one consistent snapshot");
        assertThat(JSON.readTree(table(0, "list", "--json").out()).get("rows").asLong())
                .isEqualTo(dump.out().lines().count() - 1);

        Files.writeString(rejections, "corrected");
        CommandRun again = shards.run(9, load);
        assertThat(again.out().strip()).isEqualTo(summary);
        assertThat(again.err()).contains("already loaded");
        assertThat(rejections).hasContent("corrected");
        assertThat(shards.run(2, with(load, "--shard=names-0")).err()).contains("the group changed");
    }

    private void killAtTrigger(String... load) throws Exception {
        CompletableFuture<Process> loader = new CompletableFuture<>();
        CompletableFuture<Process> killed = new CompletableFuture<>();
        Names.TRIGGER.set(() -> killed.complete(loader.join().destroyForcibly()));
        try (var processes = new DsfmProcesses(folder)) {
            loader.complete(processes.start(shards.arguments(load)));
            assertThat(loader.join().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(killed).as(processes.errors(loader.join())).succeedsWithin(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void sendsNothingFromABadFile() throws IOException {
        Path unknownColumn = Files.writeString(folder.resolve("a.csv"), "number,colour\n2000,red\n");
        Path valid = Files.writeString(folder.resolve("b.jsonl"), row(2000, "b"));

        assertThat(shards.run(2, "submit", "--file=" + unknownColumn, "Add").err())
                .contains("'colour'");
        assertThat(shards.run(2, "submit", "--file=" + valid, "Put").err()).contains("requires --shard NAME");

        table(1, "get", "names", "2000");
        assertThat(shards.run(0, "submit", "--file=" + valid, "Add", "--json").out())
                .contains("\"accepted\":1,");
    }

    @Test
    void refusesAWrongMapBeforeItActs() throws IOException {
        Path file = Files.writeString(folder.resolve("names.jsonl"), row(3000, "a"));
        String reordered = shards.otherMap(shards.entry(1), shards.entry(0), shards.entry(2));
        String shorter = shards.otherMap(shards.entry(0), shards.entry(1));
        String swapped = shards.otherMap(
                shards.entry(0),
                shards.entry(1).replace(shards.address(1), shards.address(2)),
                shards.entry(2).replace(shards.address(2), shards.address(1)));

        for (String map : List.of(reordered, shorter, swapped)) {
            assertThat(shards.run(2, "status", map).out()).contains("wrong map");
            assertThat(shards.run(2, "submit", "--file=" + file, "Add", map).err())
                    .contains("wrong shard map");
            assertThat(shards.run(2, "deploy", "--rollback", map).err()).contains("wrong shard map");
            assertThat(table(2, "dump", map).out()).isEmpty();
        }
        assertThat(shards.run(2, "submit", "Add", row(3000, "a"), shorter).err())
                .contains("wrong shard map");
        table(1, "get", "names", "3000");
    }

    @Test
    void tellsAnotherDeploymentWithTheSameNamesApart() throws Exception {
        Path file = Files.writeString(folder.resolve("names.jsonl"), row(4000, "a"));
        shards.run(0, "submit", "--file=" + file, "Add");
        try (ShardNodes other = new ShardNodes(folder.resolve("other"), 3, HEAP)) {
            other.start(0);
            other.awaitStatus(4, "not open");
            other.start(1);
            other.start(2);
            other.awaitStatus(0);
            String mixed = shards.otherMap(shards.entry(0), other.entry(1), shards.entry(2));

            assertThat(shards.run(2, "status", mixed).out())
                    .contains("[names-0, names-2] and [names-1] belong to different deployments");
            assertThat(table(2, "dump", mixed).out()).isEmpty();
            assertThat(other.run(2, "submit", "--file=" + file, "Add").err()).contains("the group changed");
        }
    }

    @Test
    void aDeadShardIsShownAndStopsOnlyWhatNeedsIt() throws Exception {
        int alive = shards.keyOf(2, 5000);
        int dead = shards.keyOf(0, 5000);
        Path file = Files.writeString(folder.resolve("names.jsonl"), row(dead, "a"));
        shards.stop(0);
        try {
            CommandRun status = shards.run(4, "status");
            assertThat(status.out())
                    .containsPattern("names-0 +unreachable +0/1")
                    .containsPattern("names-2 +ok");
            assertThat(status.err()).contains("names-0: no node can be reached");

            assertThat(shards.run(0, "submit", "Add", row(alive, "bob")).out()).contains("bob");
            shards.run(4, "submit", "Add", row(dead, "bob"), SHORT);
            assertThat(shards.run(4, "submit", "--file=" + file, "Add", SHORT).err())
                    .contains("names-0: ");
            CommandRun dump = table(4, "dump", SHORT);
            assertThat(dump.out()).isEmpty();
            assertThat(dump.err()).contains("names-0: ");
        } finally {
            shards.start(0);
            shards.awaitStatus(0);
        }
        assertThat(shards.run(0, "submit", "--file=" + file, "Add").out()).contains("accepted=1");
    }

    private static String row(int number, String name) {
        return "{\"number\": " + number + ", \"name\": \"" + name + "\"}";
    }

    private static String[] with(String[] first, String... more) {
        return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
    }

    private static CommandRun table(int exitCode, String... command) {
        String[] arguments = shards.arguments(with(new String[] {"table"}, command));
        return requireExit(exitCode, TableRun.of(new StringWriter(), arguments));
    }
}
