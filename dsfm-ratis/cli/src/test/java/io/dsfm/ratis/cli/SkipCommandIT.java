package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.support.disk.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runbook for a state machine that hangs, throws or crashes on every node, with processes that are killed. */
@Timeout(600)
@Tag("extended")
final class SkipCommandIT {

    @TempDir
    private Path folder;

    private EchoGroup group;
    private final Map<String, Process> nodes = new HashMap<>();

    @Test
    void aStuckGroupSkipsInputsAndTimersAndNothingExecutesThemAgain() throws Exception {
        try (DsfmProcesses processes = new DsfmProcesses(folder)) {
            group = new EchoGroup(folder, processes, node -> "127.0.0.1", node -> "arbiter: {stall: 1s}\n");
            start("n1", "n2", "n3");
            try (GroupClient client = connect()) {
                submit(client, "one").get();
                awaitStatus(3, "trusted +\\d+ +1 ");
                assertThat(run("skip", "--sequence", "1").err()).contains("nothing was skipped");
                skipAHangAfterARestart(client);
                skipAnExceptionThatHasTheSameSequence(client);
                skipACrashLoop(client);
                skipATimer(client);
            }
            kill("n1", "n2", "n3");
            FileTree.delete(group.data("n3"));
            start("n1", "n2", "n3");
            String digest = Pattern.compile("trusted +\\d+ +4 +(\\w{16})")
                    .matcher(awaitStatus(3, "trusted +\\d+ +4 +\\w{16}"))
                    .results()
                    .map(match -> match.group(1))
                    .distinct()
                    .reduce((one, other) -> "differing digests")
                    .orElseThrow();
            assertThat(processes.errors(nodes.get("n3"))).doesNotContain("QUARANTINED");

            String backup = folder.resolve("backup").toString();
            assertThat(run("backup", backup).exitCode()).isZero();
            kill("n1", "n2", "n3");
            assertThat(processes.output("replay", group.data("n3").toString())).contains(digest);
            try (Stream<Path> files = Files.walk(group.data("n1"))) {
                Path skips = files.filter(file -> file.endsWith("skipped-inputs"))
                        .findAny()
                        .orElseThrow();
                Files.writeString(skips, Files.readString(skips).replace("position=", "position=1"));
            }
            CommandRun damaged = CommandRun.of("verify", group.data("n1").toString());
            assertThat(damaged.out() + damaged.err()).contains("skipped-inputs (a wrong checksum)");
            FileTree.delete(group.data("n1"));
            Files.writeString(
                    group.config("n1"), Files.readString(group.config("n1")).replace("group: echo", "group: again"));
            assertThat(processes.output(
                            "restore", backup, "--config", group.config("n1").toString()))
                    .contains(digest);
        }
    }

    private void skipAHangAfterARestart(GroupClient client) throws Exception {
        // The client sends the retries without waiting, so they enter the log behind the first copy.
        SubmitOptions keyed = SubmitOptions.DEFAULT.withIdempotencyKey("retried");
        List<CompletableFuture<Result>> copies = Stream.generate(() -> client.submit("hang".getBytes(UTF_8), keyed))
                .limit(3)
                .toList();
        assertThat(awaitStatus(3, ": plain stalled in an input: method=EchoProvider\\$Echo.execute, sequence=2"))
                .contains("    at io.dsfm.ratis.cli.EchoProvider$Echo.execute(");
        kill("n1", "n2", "n3");
        start("n1");
        awaitStatus(1, ": plain stalled in an input");

        CommandRun alone = run("skip", "--sequence", "2");
        assertThat(alone.exitCode()).isEqualTo(ExitCode.UNREACHABLE.code());
        assertThat(alone.err()).contains("nothing was changed", "[n2, n3]");

        start("n2");
        awaitStatus(1, "leader, stuck");

        assertThat(run("skip", "--sequence", "2").out()).startsWith("skipped the input: sequence=2");
        kill("n2");
        start("n3");
        assertThat(run("skip", "--sequence", "2").out()).contains("already skipped");
        assertThat(copies)
                .allSatisfy(
                        copy -> assertThatThrownBy(copy::get).hasMessageContaining("an operator skipped the request"));
        start("n2");
        awaitStatus(3, "trusted +\\d+ +1 ");
    }

    private void skipAnExceptionThatHasTheSameSequence(GroupClient client) throws Exception {
        CompletableFuture<Result> poison = submit(client, "throw");

        awaitStatus(2, ": plain threw in an input: method=EchoProvider\\$Echo.execute, sequence=2.*IllegalState");
        assertThat(run("status", "--json").out()).contains("\"kind\" : \"threw\"", "\"skipped\" : true");

        String refusal = run("skip", "--sequence", "2").err();
        assertThat(refusal).contains("choose one with --input", "(already skipped)");
        String id = refusal.replaceAll("(?s).*input=(\\S+) \\(stuck\\).*", "$1");

        assertThat(run("skip", "--sequence", "2", "--input", id).exitCode()).isZero();
        assertThatThrownBy(poison::get).hasMessageContaining("an operator skipped the request");
        assertThat(submit(client, "two").get().sequence()).isEqualTo(2);
    }

    private void skipACrashLoop(GroupClient client) throws Exception {
        awaitStatus(3, "trusted +\\d+ +2 ");
        CompletableFuture<Result> poison = submit(client, "halt");
        // The leader may die before it has sent the entry, so it can take more than one round to reach a quorum.
        List<String> deaths = new ArrayList<>();
        awaitSupervised(2, ": plain crashed the node in an input.*sequence=3", deaths);
        assertThat(deaths).hasSizeGreaterThanOrEqualTo(4);
        assertThat(poison).isNotDone();

        // The third node may still be restarting.
        await(1, "skipped the input: sequence=3|already skipped", () -> {
            restartHalted(deaths);
            CommandRun skip = run("skip", "--sequence", "3");
            return skip.out() + skip.err();
        });

        awaitSupervised(3, "trusted +\\d+ +2 ", deaths);
        assertThatThrownBy(poison::get).hasMessageContaining("an operator skipped the request");
    }

    private void awaitSupervised(int count, String regex, List<String> deaths) throws Exception {
        await(count, regex, () -> {
            restartHalted(deaths);
            return run("status").out();
        });
    }

    /** Does a supervisor's work, and adds each node that it restarts to the list. */
    private void restartHalted(List<String> deaths) throws Exception {
        for (String node : EchoGroup.NODES) {
            if (!nodes.get(node).isAlive()) {
                assertThat(nodes.get(node).exitValue()).isEqualTo(EchoProvider.HALT_EXIT_CODE);
                deaths.add(node);
                start(node);
            }
        }
    }

    private void skipATimer(GroupClient client) throws Exception {
        submit(client, "hang later").get();
        awaitStatus(2, ": plain stalled in a timer: method=EchoProvider\\$Echo.onTimer, sequence=4");

        assertThat(run("skip", "--sequence", "4").exitCode()).isZero();

        assertThat(submit(client, "four").get().sequence()).isEqualTo(4);
        awaitStatus(3, "trusted +\\d+ +4 ");
    }

    private GroupClient connect() throws Exception {
        NodeConfig config = NodeConfigReader.read(group.config("n1"));
        return GroupClient.connect(new ClientOptions(
                config.members().stream().map(NodeConfig.Member::clientAddress).toList(),
                "echo",
                1,
                16,
                Duration.ofMinutes(3)));
    }

    private static CompletableFuture<Result> submit(GroupClient client, String text) {
        return client.submit(text.getBytes(UTF_8));
    }

    private void start(String... ids) throws Exception {
        for (String node : ids) {
            nodes.put(node, group.start(node));
        }
    }

    private void kill(String... ids) throws InterruptedException {
        for (String node : ids) {
            nodes.get(node).destroyForcibly().waitFor();
        }
    }

    /** Waits until {@code dsfm status} has at least this many matches, and returns its output. */
    private String awaitStatus(int count, String regex) throws Exception {
        return await(count, regex, () -> run("status").out());
    }

    /** Repeats a command until its output has at least this many matches, and returns that output. */
    private static String await(int count, String regex, Callable<String> command) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (true) {
            String output = command.call();
            if (Pattern.compile(regex).matcher(output).results().count() >= count) {
                return output;
            }
            assertThat(System.nanoTime() - deadlineNanos)
                    .as("%d times %s in %s", count, regex, output)
                    .isNegative();
            Thread.sleep(200);
        }
    }

    private CommandRun run(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--config", group.config("n1").toString(), "--deadline", "30s"));
        return CommandRun.of(all.toArray(String[]::new));
    }
}
