package io.dsfm.ratis.cli;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.TestGroup;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What docs/operating/recovery.md says of a full disk, with a small file system of its own for one node. */
@Timeout(300)
final class FullDiskIT {

    private static final int INPUTS = 4_000;
    private static final String PADDING = " ".repeat(2_000);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"}) // a full leader hands over, and then cannot store the new term's members
    @Tag("extended")
    void theNodeEndsAndSaysWhyTheGroupGoesOnAndWithRoomItComesBack(String leader) throws Exception {
        try (DsfmProcesses processes = new DsfmProcesses(folder)) {
            EchoGroup group =
                    new EchoGroup(folder, processes, node -> "127.0.0.1", node -> "snapshots: {segment-bytes: 1MiB}\n");
            Path disk = Files.createDirectories(group.data("n3"));
            assumeTrue(
                    run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()) == 0,
                    "no file system can be mounted here");
            try {
                Process full = group.start("n3");
                group.start("n1");
                group.start("n2");
                group.run("n1", "submit", "first");
                group.awaitExecuted("n3", 1);
                group.run("n1", "transfer", leader);

                Path filler = disk.resolve("filler");
                fill(filler);
                if (leader.equals("n3")) {
                    eventually("it hands over", () -> !full.isAlive() || hasHandedOver(processes, full));
                }
                submit(NodeConfigReader.read(group.config("n1")));

                assertThat(DsfmProcesses.exitCode(full))
                        .as(processes.errors(full))
                        .isEqualTo(ExitCode.INTERNAL.code());
                assertThat(processes.errors(full)).contains("the disk is full");
                assertThat(group.run("n1", "query", "count")).isEqualTo(Integer.toString(INPUTS + 1));

                Files.delete(filler);
                group.start("n3");
                group.awaitExecuted("n3", INPUTS + 1);
            } finally {
                processes.close();
                run("umount", disk.toString());
            }
        }
    }

    @Test
    @Tag("extended")
    void theRetainedLogGoesBeforeTheDiskIsFull() throws Exception {
        try (DsfmProcesses processes = new DsfmProcesses(folder)) {
            EchoGroup group = new EchoGroup(
                    folder,
                    processes,
                    node -> "127.0.0.1",
                    node -> "snapshots: {segment-bytes: 1MiB, every-bytes: 1MiB}\n");
            Path disk = Files.createDirectories(group.data("n3"));
            assumeTrue(
                    run("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk.toString()) == 0,
                    "no file system can be mounted here");
            try {
                group.start("n3");
                group.start("n1");
                group.start("n2");
                NodeConfig config = NodeConfigReader.read(group.config("n3"));
                group.run("n1", "submit", "first");
                submit(NodeConfigReader.read(group.config("n1")));
                File retained =
                        RaftDirectory.of(disk, config.group()).retained().toFile();
                eventually("the log is retained", () -> retained.exists() && retained.list().length > 0);

                Files.write(disk.resolve("filler"), new byte[(int) disk.toFile().getUsableSpace() - (16 << 20)]);

                eventually("the retained log is deleted", () -> retained.list().length == 0);
                group.run("n1", "submit", "last");
                group.awaitExecuted("n3", INPUTS + 2);
            } finally {
                processes.close();
                run("umount", disk.toString());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {640, 128}) // with and without room for a copy of the open segment, which has 256 KiB
    void aNearlyFullNodeCompactsItsLogEarlyAndKeepsServing(int freeKibibytes) throws Exception {
        Path disk = Files.createDirectories(folder.resolve("disk"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString()) == 0,
                "no file system can be mounted here");
        try (TestGroup group = new TestGroup(disk, "plain")
                        .with(new NodeConfig.Snapshots(1_000_000, 1 << 30, 1, 1 << 20))
                        .start();
                GroupClient client = group.client()) {
            byte[] input = ("long " + "0".repeat(4_000)).getBytes(UTF_8); // its result is small
            int inputs = 2_050; // eight segments, which exceeds the margin of a disk that fills quickly
            for (int i = 0; i < inputs; i++) {
                client.submit(input).join();
            }

            File volume = disk.toFile();
            Files.write(disk.resolve("filler"), new byte[(int) volume.getUsableSpace() - (freeKibibytes << 10)]);

            eventually("the log is compacted", () -> volume.getUsableSpace() > 6 << 20);
            assertThat(client.submit(input).join().sequence()).isEqualTo(inputs + 1);
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }

    @Test
    void aNearlyFullNodeRefusesInputsAndStartsOnAFullVolumeWithLowerLimits() throws Exception {
        Path disk = Files.createDirectories(folder.resolve("disk"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString()) == 0,
                "no file system can be mounted here");
        try (TestGroup group = new TestGroup(disk, "plain")
                .with(new NodeConfig.Snapshots(1_000_000, 2 << 20, 100, 1 << 20))
                .start()) {
            long acknowledged = submitUntilRefused(group);
            assertThat(disk.toFile().getUsableSpace()).isPositive();

            group.stop("n1");
            Files.deleteIfExists(disk.resolve("n1/stopped-in-order")); // the start must copy the open segment
            fill(disk.resolve("filler"));
            group.with(new NodeConfig.Snapshots(1_000_000, 2 << 20, 1, 1 << 20)).start();

            try (GroupClient client = group.client()) {
                assertThat(client.submit(new byte[1]).join().sequence()).isEqualTo(acknowledged + 1);
            }
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }

    private static boolean hasHandedOver(DsfmProcesses processes, Process node) {
        try {
            return processes.errors(node).contains("nearly full, transferring leadership");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last sequence. */
    private static long submitUntilRefused(TestGroup group) {
        SubmitOptions options = SubmitOptions.DEFAULT.withDeadline(Duration.ofSeconds(10));
        long sequence = 0;
        try (GroupClient client = group.client()) {
            while (true) {
                sequence =
                        client.submit(PADDING.getBytes(UTF_8), options).join().sequence();
            }
        } catch (CompletionException e) {
            // The outcome is unknown if a retry is in flight at the deadline.
            assertThat(e).cause().isInstanceOf(GroupClientException.class).hasMessageContaining("nearly full");
            return sequence;
        }
    }

    private static void fill(Path file) throws IOException {
        byte[] block = new byte[1 << 12];
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left on device");
        }
    }

    private static void submit(NodeConfig config) throws Exception {
        String address = config.self().clientAddress().toString();
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(1)).build())) {
            for (int i = 1; i <= INPUTS; i++) {
                var result = client.submit(("input " + i + PADDING).getBytes(UTF_8));
                if (i % 100 == 0) {
                    result.get(60, TimeUnit.SECONDS);
                }
            }
        }
    }

    private static int run(String... command) throws IOException, InterruptedException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (IOException e) {
            return -1; // there is no such program
        }
    }
}
