package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Commands whose configuration file no longer matches the group, with real nodes in this process. */
@Tag("slow")
@Timeout(300)
final class OutdatedConfigTest {

    /** Nothing listens at the addresses with this number or the next. */
    private static final int VACANT = 5;

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(2 * (VACANT + 1));
    private final List<DsfmNode> nodes = new ArrayList<>();
    private final Set<String> covered = new HashSet<>();
    private Path file;

    @AfterEach
    void stopNodes() {
        nodes.forEach(DsfmNode::close);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the file names only the first node, false", "the leader has moved and n9 is removed, true"})
    void everyCommandFindsTheLeaderAndTheOtherMembers(String name, boolean isMoved) throws Exception {
        start(1);
        start(2, 1);
        start(3, 1, 2);
        file = isMoved
                ? write("old", 1, member("n1", 1), member("n2", VACANT), member("n9", VACANT + 1))
                : directory.resolve("n1.yaml");
        succeed("member add n2 " + addresses(2));
        succeed("member promote n2");
        succeed("transfer n2");
        succeed("member add n3 " + addresses(3));

        assertThat(succeed("submit --hex 01")).startsWith("1\t");
        assertThat(succeed("query --hex 00")).isEqualTo("31");
        await("query --hex --from n3 00"); // the learner has heard from the leader
        assertThat(succeed("query --hex --from n3 00")).isIn("30", "31");
        assertThat(succeed("tail --hex --source leader --from 1 --count 1")).startsWith("1 ");
        assertThat(succeed("member promote n3")).isEqualTo("n3 is now a voter");
        assertThat(succeed("member set n3 " + addresses(3))).contains("already up to date");
        assertThat(succeed("member list")).containsPattern("n2 .* leader");
        // The promotion can commit before n3 has its entry.
        assertThat(awaitOutput("status", "n3 .*follower")).containsPattern("n2 .*leader");
        assertThat(succeed("dispute")).isEqualTo("no dispute");
        assertThat(succeed("bootstrap")).contains("already exists", "leader=n2");
        assertThat(succeed("safe-to-stop --check n3")).contains("n1, n2 are caught up");
        assertThat(succeed("snapshot")).hasLineCount(3).contains("n1 took", "n2 took", "n3 took");
        assertThat(succeed("snapshot n2 n3")).hasLineCount(2).contains("n2 took", "n3 took");
        assertThat(succeed("backup " + directory.resolve("any.backup"))).contains("any.backup: ");
        assertThat(succeed("backup --from n3 " + directory.resolve("n3.backup")))
                .contains("n3.backup: ");
        assertThat(succeed("archive --once " + directory.resolve("archive"))).contains("has caught up");
        assertThat(succeed("differences --json")).contains("\"n1\"", "\"n2\"", "\"n3\"");
        assertThat(succeed("transfer n1")).isEqualTo("n1 is now the leader, replacing n2");
        assertThat(succeed("transfer n2")).isEqualTo("n2 is now the leader, replacing n1");
        assertThat(succeed("activate 2 --dry-run --despite-differences")).contains("can run version 2");
        assertThat(succeed("deploy --abandon")).contains("no jar is waiting");
        for (String read : List.of("list", "get t 1", "scan t", "dump t", "timers")) {
            assertThat(run("table " + read).err()).contains("the application is not a service");
            covered.add(read.replaceFirst(" .*", ""));
        }
        assertThat(run("calls").err()).contains("it runs no service");
        covered.add("calls");
        assertThat(succeed("member remove n3")).isEqualTo("n3 is no longer a member");
        assertThat(succeed("member remove n3"))
                .isEqualTo("nothing to do: n3 is not a member; the members are [n1, n2]");
        CommandRun mistyped = run("member remove n22");
        assertThat(mistyped.exitCode()).isEqualTo(1);
        assertThat(mistyped.err()).contains("no such member", "node=n22, accepted: [n1, n2]");

        // This removes the only node that the file can reach, and then has to confirm the result.
        start(4, 1, 2);
        assertThat(succeed("member replace n1 n4 " + addresses(4))).isEqualTo("n4 has replaced n1");

        covered.add("skip"); // it needs a stuck instance
        assertThat(covered)
                .containsAll(connecting(Dsfm.commandLine(Map.of(), System.in)).toList());
    }

    @Test
    void aHealthCheckIgnoresAnEditThatDoesNotAffectTheConnection() throws Exception {
        start(1);
        file = directory.resolve("n1.yaml");
        succeed("submit --hex 01");
        await("status --self");
        String good = Files.readString(file);

        for (String bad : List.of(
                good + "snapshot: {intervall: 5m}\n",
                good + "snapshots: {kept: many}\n",
                good.replace("role: shadow", "roll: shadow"))) {
            Files.writeString(file, bad);

            CommandRun check = run("status --self");
            assertThat(check.exitCode()).as(check.err()).isZero();
            assertThat(check.err()).containsOnlyOnce("a node would not start with this file");
            assertThat(run("safe-to-stop").exitCode()).as("before a restart").isEqualTo(2);
        }
        Files.writeString(file, good.replace("client-address", "client-adress"));
        assertThat(run("status --self").exitCode()).isEqualTo(2);
    }

    /** The names of the commands that connect to a group. */
    private static Stream<String> connecting(CommandLine command) {
        Stream<String> own =
                command.getCommand() instanceof GroupCommand ? Stream.of(command.getCommandName()) : Stream.empty();
        return Stream.concat(own, command.getSubcommands().values().stream().flatMap(OutdatedConfigTest::connecting));
    }

    private String succeed(String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as("%s: %s", line, run.err()).isZero();
        covered.add(line.replaceFirst("^member ", "").replaceFirst(" .*", ""));
        return run.out().strip();
    }

    private void await(String line) throws InterruptedException {
        while (run(line).exitCode() != 0) {
            Thread.sleep(20);
        }
    }

    /** Repeats a command until its output has a match, and returns that output. */
    private String awaitOutput(String line, String regex) throws InterruptedException {
        Pattern pattern = Pattern.compile(regex);
        String output = succeed(line);
        while (!pattern.matcher(output).find()) {
            Thread.sleep(20);
            output = succeed(line);
        }
        return output;
    }

    private CommandRun run(String line) {
        return CommandRun.of(Stream.concat(Stream.of(line.split(" ")), Stream.of("--deadline=60s", "--config=" + file))
                .toArray(String[]::new));
    }

    /** Starts a node that joins these voters, or that founds the group if there are none. */
    private void start(int node, int... voters) throws Exception {
        String[] members = IntStream.concat(IntStream.of(voters), IntStream.of(node))
                .mapToObj(number -> member("n" + number, number))
                .toArray(String[]::new);
        NodeConfig config = NodeConfigReader.read(write("n" + node, node, members));
        StateMachineCatalog catalog = new StateMachineCatalog(List.of(new EchoProvider(), new NextVersion()));
        nodes.add(voters.length == 0 ? DsfmNode.start(config, catalog) : DsfmNode.join(config, catalog));
    }

    private Path write(String name, int node, String... members) throws IOException {
        return Files.writeString(directory.resolve(name + ".yaml"), """
                group: echo
                node: n%d
                data-directory: data-${node}
                application: echo
                variants: [plain, {variant: next, role: shadow, process: none}]
                timeouts: {election-min: 2s, election-max: 3s}
                listen: {tunnels: off}
                deploy: on
                members: [%s]
                """.formatted(node, String.join(", ", members)));
    }

    private String member(String node, int number) {
        return "{node: %s, raft-address: '%s', client-address: '%s'}"
                .formatted(node, address(number, 0), address(number, 1));
    }

    private String addresses(int number) {
        return "--raft-address " + address(number, 0) + " --client-address " + address(number, 1);
    }

    private String address(int number, int kind) {
        return "127.0.0.1:" + ports.get(2 * (number - 1) + kind);
    }

    private static final class NextVersion extends EchoProvider {
        @Override
        public String variant() {
            return "next";
        }

        @Override
        public int specificationVersion() {
            return 2;
        }

        @Override
        public int minSpecificationVersion() {
            return 1;
        }
    }
}
