package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.EchoProvider;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code bootstrap}, {@code safe-to-stop} and {@code status}, with real nodes in this process. */
@Tag("slow")
@Timeout(180)
final class GroupHealthTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(2 * NODES.size());
    private final Map<String, DsfmNode> running = new HashMap<>();

    @AfterEach
    void stopNodes() {
        running.values().forEach(DsfmNode::close);
    }

    @Test
    void aGroupStartsOnceAndRestartsOneNodeAtATime() throws Exception {
        start("n1", NODES, "never");
        start("n2", NODES, "never");
        // This comes first, because its longer deadline allows for loading the client's classes.
        String notReady;
        do { // a node leaves the state "starting" at its first tick
            notReady = run("n1", "status", "--self").err();
        } while (notReady.contains("node=n1, starting"));
        assertThat(notReady).contains("not ready", "no data");
        CommandRun early = runUntilAnswered("n1", "bootstrap", "--deadline=1s");
        assertThat(early.exitCode()).isEqualTo(4);
        assertThat(early.err()).contains("has not started", "n3 at");

        start("n3", NODES, "never");
        assertThat(run("n1", "bootstrap").exitCode()).isZero();
        assertThat(run("n2", "bootstrap").out()).contains("already exists");
        assertThat(run("n1", "safe-to-stop", "n4").exitCode()).isEqualTo(2);

        CompletableFuture<CommandRun> second = askToStop("n2");
        CompletableFuture<CommandRun> third = askToStop("n3");
        CompletableFuture.anyOf(second, third).get(60, TimeUnit.SECONDS);
        String first = second.isDone() ? "n2" : "n3";
        CommandRun check = runUntilAnswered("n1", "safe-to-stop", "--check", "--deadline=1s");
        assertThat(check.exitCode()).as(check.err()).isEqualTo(1);
        assertThat(Stream.of(second, third).filter(CompletableFuture::isDone)).hasSize(1);

        running.remove(first).close();
        FileTree.delete(directory.resolve(first));
        CommandRun whileDown = runUntilAnswered("n1", "safe-to-stop", "--deadline=1s");
        assertThat(whileDown.exitCode()).as(whileDown.err()).isEqualTo(1);
        start(first, NODES, "never");

        assertThat(second.get(60, TimeUnit.SECONDS).out()).startsWith("it is safe to stop n2");
        assertThat(third.get(60, TimeUnit.SECONDS).out()).startsWith("it is safe to stop n3");
        assertThat(run(first, "status", "--self").exitCode()).isZero();
        assertThat(run(first, "status", "--self", "--json").out()).containsPattern("\"dsfmVersion\" : \"\\d");
    }

    @Test
    void commandsRefuseTwoGroupsOfOneName() throws Exception {
        start("n1", List.of("n1"), "auto");
        start("n2", List.of("n2"), "auto");
        String id = run("n1", "bootstrap").out().replaceAll("(?s).*groupId=(\\w+).*", "$1");
        assertThat(run("n2", "bootstrap").exitCode()).isZero();
        assertThat(run("n2", "submit", "--hex", "00").exitCode()).isZero();

        CommandRun both = CommandRun.of("status", "--nodes", clientAddress("n1") + "," + clientAddress("n2"));

        assertThat(both.exitCode()).isEqualTo(1);
        assertThat(both.err()).contains("group id mismatch", id + " on n1");
        assertThat(run("n1", "submit", "--group-id", id, "--hex", "00").exitCode())
                .isZero();
        for (List<String> command : List.of(
                List.of("submit", "--hex", "00"),
                List.of("tail", "--hex", "--from", "1", "--count", "1"),
                List.of("snapshot"),
                List.of("status"))) {
            CommandRun refused = run(
                    "n2",
                    Stream.concat(command.stream(), Stream.of("--group-id", id)).toArray(String[]::new));
            assertThat(refused.exitCode()).as("%s", command).isNotZero();
            assertThat(refused.err()).contains("another group of this name");
        }
        assertThat(run("n1", "status", "--group-id", "xyz").exitCode()).isEqualTo(2);
        assertThat(run("n1", "safe-to-stop").err()).contains("needs three voters");
    }

    private CompletableFuture<CommandRun> askToStop(String node) {
        return CompletableFuture.supplyAsync(() -> run(node, "safe-to-stop"), task -> new Thread(task).start());
    }

    /** For a command that waits out a short deadline, within which a busy machine may let no node answer. */
    private CommandRun runUntilAnswered(String node, String... command) {
        CommandRun result;
        do {
            result = run(node, command);
        } while (result.err().contains("no node can be reached"));
        return result;
    }

    private CommandRun run(String node, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(1, List.of("--config", config(node).toString()));
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    private void start(String node, List<String> members, String bootstrap) throws Exception {
        if (!Files.exists(config(node))) {
            write(node, members, bootstrap);
        }
        running.put(
                node,
                DsfmNode.start(
                        NodeConfigReader.read(config(node)), new StateMachineCatalog(List.of(new EchoProvider()))));
    }

    private void write(String node, List<String> members, String bootstrap) throws IOException {
        StringBuilder text = new StringBuilder("group: echo\napplication: echo\nvariants: [plain]\n")
                .append("timeouts: {election-min: 1s, election-max: 2s}\n")
                .append("node: %s%ndata-directory: '%s'%nbootstrap: %s%nmembers:%n"
                        .formatted(node, directory.resolve(node), bootstrap));
        for (String member : members) {
            text.append("  - {node: %s, raft-address: '127.0.0.1:%s', client-address: '%s'}%n"
                    .formatted(member, ports.get(2 * NODES.indexOf(member)), clientAddress(member)));
        }
        Files.writeString(config(node), text);
    }

    private String clientAddress(String node) {
        return "127.0.0.1:" + ports.get(2 * NODES.indexOf(node) + 1);
    }

    private Path config(String node) {
        return directory.resolve(node + ".yaml");
    }
}
