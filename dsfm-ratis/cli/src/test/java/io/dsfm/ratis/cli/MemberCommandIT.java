package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator does whose machine has died, and whose other one is to go: with processes, and a kill without warning. */
@Timeout(300)
final class MemberCommandIT {

    @TempDir
    private Path folder;

    private final Map<String, Process> nodes = new LinkedHashMap<>();
    private List<Integer> ports = List.of();

    @BeforeEach
    void writeService() throws IOException {
        ports = FreePorts.find(10);
        Path service = folder.resolve("services/META-INF/services/io.dsfm.statemachine.StateMachineProvider");
        Files.createDirectories(service.getParent());
        Files.writeString(service, EchoProvider.class.getName());
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : nodes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void aDeadNodeAndALiveOneAreReplacedWhileTheGroupGoesOn() throws Exception {
        for (int node = 1; node <= 3; node++) {
            start(node, 3);
        }
        assertThat(run("submit", "--hex", "01")).startsWith("1\t");
        awaitParticipation("n2");
        awaitParticipation("n3");
        nodes.get("n1").destroyForcibly().waitFor();

        start(4, 4, "--join");
        assertThat(CommandRun.of(withNodes(member("replace", 9, 4))).err())
                .contains("no such member, so nothing was changed: node=n9, accepted: [n1, n2, n3]");
        assertThat(run(member("replace", 1, 4))).isEqualTo("n4 has replaced n1");
        assertThat(run(member("replace", 1, 4))).isEqualTo("nothing to do: n1 is not a member, and n4 already is");
        assertThat(run("submit", "--hex", "02")).startsWith("2\t");
        start(5, 5, "--join");
        String[] add = Stream.of(member("add", 0, 5))
                .filter(word -> !word.equals("n0"))
                .toArray(String[]::new);
        assertThat(run(add)).isEqualTo("n5 is a learner; 'dsfm member promote n5' makes it a voter");
        assertThat(run(add)).startsWith("n5 is already a learner");
        assertThat(run("member", "promote", "n5")).isEqualTo("n5 is now a voter");
        assertThat(run("member", "promote", "n5")).isEqualTo("n5 is already a voter");
        add[add.length - 1] = add[add.length - 3];
        assertThat(CommandRun.of(withNodes(add)).err())
                .contains("n5 is already a member, so nothing was changed: raft-address=");
        assertThat(run(member("replace", 2, 5))).isEqualTo("n5 has replaced n2");
        assertThat(run("member", "remove", "n2"))
                .isEqualTo("nothing to do: n2 is not a member; the members are [n3, n4, n5]");

        assertThat(nodes.get("n2").waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(nodes.get("n2").exitValue()).as(errors("n2")).isZero();
        assertThat(errors("n2")).contains("was removed from group g");
        assertThat(run("submit", "--hex", "03")).startsWith("3\t");
        assertThat(run("member", "list").lines().skip(1).map(line -> line.replaceAll(" .*yes.*", " votes")))
                .containsExactly("n3 votes", "n4 votes", "n5 votes");
    }

    @Test
    @Tag("extended")
    void aNewNodeTakesOverTheAddressOfADeadOne() throws Exception {
        for (int node = 1; node <= 3; node++) {
            start(node, 3);
        }
        assertThat(run("submit", "--hex", "01")).startsWith("1\t");
        awaitParticipation("n2");
        awaitParticipation("n3");
        String[] replace = member("replace", 1, 1);
        replace[3] = "n4";
        assertThat(CommandRun.of(withNodes(replace)).err()).contains("nothing was changed: the address belongs to n1");
        nodes.get("n1").destroyForcibly().waitFor();
        Path config = folder.resolve("n4.yaml");
        Files.writeString(config, Files.readString(folder.resolve("n1.yaml")).replaceAll("\\bn1\\b", "n4"));
        launch("n4", config, "--join");

        assertThat(run(replace)).isEqualTo("n4 has replaced n1");

        assertThat(run("member", "list").lines().skip(1).map(line -> line.replaceAll(" .*yes.*", " votes")))
                .containsExactly("n2 votes", "n3 votes", "n4 votes");
    }

    @Test
    void anObserverIsAddedAskedAndMovedAndAWrongAddressIsRefused() throws Exception {
        start(1, 1);
        start(2, 2, "--join");

        CommandRun wrong = member("add", "--raft-address", at(2, 0), "--client-address", at(1, 1), "--observer");
        assertThat(wrong.exitCode()).isEqualTo(1);
        assertThat(wrong.err())
                .contains("n2 does not answer at client-address " + at(1, 1), "the address belongs to n1");
        CommandRun added = member("add", "--raft-address", at(2, 0), "--client-address", at(2, 1), "--observer");
        assertThat(added.out()).as(added.err()).isEqualToIgnoringNewLines("n2 is an observer");
        assertThat(member("promote").err()).contains("n2 is an observer and cannot be promoted");
        assertThat(of("submit", "--hex", "01").exitCode()).isZero();
        String one = "31"; // the character in hexadecimal digits
        CommandRun asked;
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        do {
            asked = of("query", "--hex", "--from", "n2", "00");
        } while (!asked.out().strip().equals(one) && System.nanoTime() - deadlineNanos < 0); // it may be a little older
        assertThat(asked.out().strip()).as(asked.err()).isEqualTo(one);
        assertThat(asked.err()).matches("at most \\d+\\.\\d{3} s old\\R");

        nodes.get("n2").destroy();
        assertThat(nodes.get("n2").waitFor(60, TimeUnit.SECONDS)).isTrue();
        ports.set(2, ports.get(4));
        start(2, 2, "--join");
        assertThat(member("set").exitCode()).isEqualTo(2);
        CommandRun moved = member("set", "--raft-address", at(2, 0));
        assertThat(moved.out()).as(moved.err()).isEqualToIgnoringNewLines("the addresses of n2 are updated");
        assertThat(member("set", "--raft-address", at(2, 0)).out())
                .isEqualToIgnoringNewLines("the addresses of n2 are already up to date");
        assertThat(of("member", "list").out()).containsPattern("n2 +never +" + at(2, 0));
    }

    private String at(int node, int port) {
        return "127.0.0.1:" + ports.get(2 * node - 2 + port);
    }

    /** About n2, asked of n1. */
    private CommandRun member(String command, String... options) {
        List<String> all = new ArrayList<>(List.of("member", command, "n2"));
        all.addAll(List.of(options));
        return of(all.toArray(String[]::new));
    }

    private CommandRun of(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(arguments[0].equals("member") ? 2 : 1, List.of("--deadline", "60s", "--nodes", at(1, 1)));
        return CommandRun.of(all.toArray(String[]::new));
    }

    private String[] member(String command, int old, int node) {
        return new String[] {
            "member",
            command,
            "n" + old,
            "n" + node,
            "--raft-address",
            "127.0.0.1:" + ports.get(2 * node - 2),
            "--client-address",
            "127.0.0.1:" + ports.get(2 * node - 1)
        };
    }

    /** Turns to the nodes that the group began with. */
    private String run(String... arguments) {
        String[] all = withNodes(arguments);
        CommandRun run = CommandRun.of(all);
        assertThat(run.exitCode())
                .as("%s: %s%s", List.of(all), run.err(), run.out())
                .isZero();
        return run.out().strip();
    }

    private String[] withNodes(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(
                arguments[0].equals("member") ? 2 : 1,
                List.of("--deadline", "60s", "--nodes", at(2, 1) + "," + at(3, 1)));
        return all.toArray(String[]::new);
    }

    /** Starts a node whose file names so many, and waits until it serves clients. */
    private void start(int node, int members, String... options) throws IOException {
        String id = "n" + node;
        Path config = folder.resolve(id + ".yaml");
        String all = IntStream.rangeClosed(1, members)
                .mapToObj(i -> "{node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}"
                        .formatted(i, ports.get(2 * i - 2), ports.get(2 * i - 1)))
                .collect(Collectors.joining(", "));
        Files.writeString(config, """
                group: g
                node: %s
                data-directory: %s
                application: echo
                variants: [plain]
                timeouts: {election-min: 1s, election-max: 2s}
                members: [%s]
                """.formatted(id, folder.resolve(id), all));
        launch(id, config, options);
    }

    private void launch(String id, Path config, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                JvmFlags.classPathForArchive() + File.pathSeparator + folder.resolve("services"),
                Dsfm.class.getName(),
                "node",
                "--no-warm-up",
                "--config",
                config.toString()));
        command.addAll(1, DsfmProcesses.archiveFlags());
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .redirectError(folder.resolve("errors-" + id).toFile())
                .start();
        nodes.put(id, process);
        assertThat(process.inputReader(UTF_8).readLine()).as(errors(id)).contains("serves clients at");
    }

    /** Until then it does not vote, since it may have lost its data, and two of three could not form a quorum with it. */
    private void awaitParticipation(String node) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!errors(node).contains("participating in the group")
                && !errors(node).contains("this node has recovered its data")) {
            assertThat(System.nanoTime() - deadlineNanos).as(errors(node)).isNegative();
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private String errors(String node) throws IOException {
        return Files.readString(folder.resolve("errors-" + node));
    }
}
