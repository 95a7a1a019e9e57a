package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands around backups, with a group of processes that is backed up, killed, and restored. */
@Timeout(300)
final class BackupIT {

    private static final String CLASS_PATH = "java.class.path";
    private static final String CLASS_PATH_BEFORE = System.getProperty(CLASS_PATH);
    private static final int INPUTS = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String DEADLINE = "--deadline=50s";
    /** So that a backup is too long for a pipe without a reader. */
    private static final String PADDING = " ".repeat(500);

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private DsfmProcesses processes;

    /** The nodes find the variants by a file on the class path that they inherit. */
    @BeforeEach
    void start() throws Exception {
        processes = new DsfmProcesses(directory);
        System.setProperty(CLASS_PATH, directory.resolve("services") + File.pathSeparator + CLASS_PATH_BEFORE);
        System.setProperty(NodeCommandLine.NO_WARM_UP, "true");
        List<String> variants = List.of("plain");
        cluster = LocalCluster.start(
                ClusterOptions.of("echo", directory.resolve("group"), List.of(variants, variants, variants))
                        .withHeapMegabytes(128)
                        .withStartTimeout(Duration.ofMinutes(2)));
    }

    @AfterEach
    void end() throws InterruptedException {
        cluster.close();
        processes.close();
        System.setProperty(CLASS_PATH, CLASS_PATH_BEFORE);
        System.clearProperty(NodeCommandLine.NO_WARM_UP);
    }

    @Test
    void aGroupIsBackedUpLostAndMadeAnew() throws Exception {
        cluster.awaitReady(TIMEOUT);
        submit();
        String digest = "digest=" + HexFormat.of().toHexDigits(digest());
        String config = config("n1").toString();
        Path file = directory.resolve("group.backup");

        String before = leader();
        CommandRun backup = CommandRun.of("backup", file.toString(), "--config", config, DEADLINE);
        assertThat(backup.err()).isEmpty();
        assertThat(backup.exitCode()).isZero();
        assertThat(backup.out()).contains("a backup of group local");
        assertThat(List.of(before, leader())) // it may have changed
                .anyMatch(node -> !backup.out().contains("taken from " + node + " "));
        Path piped = directory.resolve("piped.backup");
        Process pipe = run(ProcessBuilder.Redirect.to(piped.toFile()), "backup", "-", "--config", config, DEADLINE);
        assertThat(exitCode(pipe)).as(errors(pipe)).isZero();
        assertThat(CommandRun.of("verify", piped.toString()).exitCode()).isZero();
        refusesFullTargetsAndDamagedFiles(config, file);
        tellsThatNobodyReadsIt(config);
        killTheSourceOfABackup(config);
        CommandRun afterwards = CommandRun.of("backup", file.toString(), "--config", config, DEADLINE);
        assertThat(afterwards.exitCode()).as(afterwards.err()).isZero();

        restoresTheStateBehindAnInput(config);
        cluster.nodes().forEach(NodeProcess::kill);
        cluster.nodes().forEach(NodeProcess::awaitExit);
        CommandRun two = CommandRun.of("recover", "--config", config, data("n2").toString());
        assertThat(two.out()).as(two.err()).contains("These nodes are a majority of the group. Start them");
        Path emptied = Files.createDirectories(directory.resolve("emptied"));
        Files.copy(data("n2").resolve("dsfm.properties"), emptied.resolve("dsfm.properties"));
        CommandRun beside = CommandRun.of("recover", "--config", config, emptied.toString());
        assertThat(beside.exitCode()).as(beside.err()).isZero();
        assertThat(beside.out()).contains("No usable data in " + emptied).contains("that only n2, n3 had");
        assertThat(CommandRun.of("recover", emptied.toString()).exitCode()).isEqualTo(1);
        Path left = directory.resolve("left.backup");
        CommandRun one = CommandRun.of("recover", "--config", config, "--accept-loss", left.toString());
        assertThat(one.exitCode()).as(one.err()).isZero();
        assertThat(one.out()).contains("May be lost: ").contains("that only n2, n3 had");
        assertThat(CommandRun.of("verify", left.toString()).exitCode()).isZero();
        theOldNodeStaysAway(config, left);

        Path first = again("n1");
        Path second = again("n2");
        killARestoreAndSeeThatNoNodeStarts(first, file);
        for (Path each : List.of(first, second)) {
            assertThat(processes.output("restore", file.toString(), "--config", each.toString()))
                    .contains("has the state of group local: sequence=" + INPUTS)
                    .contains(digest);
        }
        for (Path each : List.of(first, second, again("n3"))) {
            run(ProcessBuilder.Redirect.DISCARD, "node", "--no-warm-up", "--config", each.toString());
        }
        assertThat(processes.output("query", "--config", first.toString(), "--deadline", "60s", "count"))
                .isEqualTo(Integer.toString(INPUTS));
    }

    /** With another one that returns it would be a majority of the old group. */
    private void theOldNodeStaysAway(String config, Path left) throws Exception {
        Process node = run(ProcessBuilder.Redirect.DISCARD, "node", "--no-warm-up", "--config", config);
        assertThat(exitCode(node)).isEqualTo(3);
        assertThat(errors(node)).contains("was abandoned", "backup=" + left, "delete " + data("n1") + "/given-up");

        Path second = directory.resolve("second.backup");
        CommandRun again = CommandRun.of("recover", "--config", config, "--accept-loss", second.toString());
        assertThat(again.exitCode()).as(again.err()).isZero();
        assertThat(again.out()).contains("No node can start on " + data("n1"), "backup=" + left);
        assertThat(data("n1").resolve("given-up")).content().contains(left + "\n" + second + "\n");
    }

    private void restoresTheStateBehindAnInput(String config) throws Exception {
        Path file = directory.resolve("oldest.backup");
        assertThat(CommandRun.of("backup", file.toString(), "--config", config, "--oldest", DEADLINE)
                        .exitCode())
                .isZero();
        Path before = again("n3");
        Process restore = run(
                ProcessBuilder.Redirect.PIPE,
                "restore",
                file.toString(),
                "--config",
                before.toString(),
                "--until",
                Integer.toString(INPUTS / 2));
        assertThat(exitCode(restore)).as(errors(restore)).isZero();
        assertThat(new String(restore.getInputStream().readAllBytes(), UTF_8))
                .contains("has the state of group local: sequence=" + INPUTS / 2);
        FileTree.delete(before.resolveSibling("again"));
    }

    private void tellsThatNobodyReadsIt(String config) throws Exception {
        Process backup = run(ProcessBuilder.Redirect.PIPE, "backup", "-", "--config", config, DEADLINE);
        backup.getInputStream().close();
        assertThat(exitCode(backup)).isEqualTo(1);
        assertThat(errors(backup)).contains("the backup is incomplete");
    }

    /** It has begun, and waits for whoever reads it. */
    private void killTheSourceOfABackup(String config) throws Exception {
        String source = leader().equals("n3") ? "n2" : "n3";
        Process backup =
                run(ProcessBuilder.Redirect.PIPE, "backup", "-", "--config", config, "--from", source, DEADLINE);
        assertThat(backup.getInputStream().read()).isNotNegative();
        cluster.node(source).kill();
        backup.getInputStream().readAllBytes();
        assertThat(exitCode(backup)).isNotZero();
        assertThat(errors(backup)).contains("the backup transfer failed: from=" + source);
    }

    /** Of the state behind the last input. */
    private long digest() throws InterruptedException {
        while (true) {
            for (Status status : cluster.statuses().values()) {
                InstanceStatus instance = status.getInstances(0);
                if (instance.getSequence() == INPUTS && instance.getDigest() != 0) {
                    return instance.getDigest();
                }
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private void refusesFullTargetsAndDamagedFiles(String config, Path file) throws IOException {
        CommandRun full = CommandRun.of("backup", "/dev/full", "--config", config, DEADLINE);
        assertThat(full.exitCode()).isEqualTo(1);
        assertThat(full.err()).contains("the backup cannot be written: file=/dev/full");

        byte[] bytes = Files.readAllBytes(file);
        Path cut = directory.resolve("cut.backup");
        Files.write(cut, Arrays.copyOf(bytes, bytes.length / 2));
        CommandRun verify = CommandRun.of("verify", cut.toString());
        assertThat(verify.exitCode()).isEqualTo(3);
        assertThat(verify.err())
                .contains("DAMAGED: " + cut)
                .contains("truncated")
                .contains("what to do: ");
    }

    /** The process dies while it reads. */
    private void killARestoreAndSeeThatNoNodeStarts(Path config, Path file) throws Exception {
        Process restore = run(ProcessBuilder.Redirect.DISCARD, "restore", "-", "--config", config.toString());
        byte[] bytes = Files.readAllBytes(file);
        try (OutputStream out = restore.getOutputStream()) {
            out.write(bytes, 0, bytes.length / 2);
            out.flush();
            Path data = config.resolveSibling("again");
            while (!Files.exists(data.resolve("restore-unfinished"))) {
                assertThat(restore.isAlive()).as(errors(restore)).isTrue();
                TimeUnit.MILLISECONDS.sleep(10);
            }
            restore.destroyForcibly().waitFor();
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("ipe"); // closing the pipe to a process that is gone
        }
        Process node = run(ProcessBuilder.Redirect.DISCARD, "node", "--no-warm-up", "--config", config.toString());
        assertThat(exitCode(node)).isEqualTo(2);
        assertThat(errors(node)).contains("holds an incomplete restore");
    }

    private void submit() throws Exception {
        try (GroupClient client = GroupClient.connect(ClientOptions.builder(cluster.clientAddresses())
                .deadline(TIMEOUT)
                .build())) {
            for (int i = 0; i < INPUTS; i++) {
                var result = client.submit(("input " + i + PADDING).getBytes(UTF_8));
                if (i % 100 == 99) {
                    result.get();
                }
            }
        }
    }

    private String leader() {
        return cluster.awaitLeader(TIMEOUT).id();
    }

    private Path config(String node) {
        return directory.resolve("group").resolve(node).resolve("node.yaml");
    }

    private Path data(String node) {
        return config(node).resolveSibling("data");
    }

    /** The configuration of the same node in the new group. */
    private Path again(String node) throws IOException {
        Path before = config(node);
        Path after = before.resolveSibling("again.yaml");
        Files.writeString(
                after,
                Files.readString(before)
                        .replaceAll("(?m)^group: .*$", "group: again")
                        .replaceAll("(?m)^data-directory: .*$", "data-directory: again"));
        return after;
    }

    private Process run(ProcessBuilder.Redirect output, String... arguments) throws IOException {
        return processes.start(output, arguments);
    }

    private String errors(Process process) throws IOException {
        return processes.errors(process);
    }

    private static int exitCode(Process process) throws InterruptedException {
        return DsfmProcesses.exitCode(process);
    }
}
