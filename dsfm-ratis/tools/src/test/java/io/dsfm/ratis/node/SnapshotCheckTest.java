package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.application.jar.Releases;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.snapshot.SnapshotChecks;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A child process checks the snapshots of a provider that allows it. */
@Tag("slow")
final class SnapshotCheckTest {

    /** A counter. The file {@code bug} names its bug, and each restore adds its process id to the file {@code restores}. */
    private static final String SOURCE = """
            package checked;

            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.nio.file.*;

            public class Provider implements StateMachineProvider {
                static final Path FOLDER = Path.of("%s");

                public String application() { return "ledger"; }
                public String variant() { return "counting"; }
                public int specificationVersion() { return 1; }
                public boolean allowsSecondMachine() { return %b; }
                public StateMachine create() { return new Machine(); }

                static class Machine implements StateMachine {
                    long count;

                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                        outputs.reply(new byte[] {(byte) ++count});
                    }
                    public byte[] query(ByteBuffer query) { return new byte[0]; }
                    public void writeSnapshot(OutputStream out) throws IOException {
                        out.write(Files.readString(FOLDER.resolve("bug")).equals("forgets") ? 0 : (int) count);
                    }
                    public void restoreSnapshot(InputStream in) throws IOException {
                        String bug = Files.readString(FOLDER.resolve("bug"));
                        Files.writeString(
                                FOLDER.resolve("restores"), ProcessHandle.current().pid() + "\\n", StandardOpenOption.APPEND);
                        switch (bug) {
                            case "lacks memory" -> throw new OutOfMemoryError("injected");
                            case "is killed" -> Runtime.getRuntime().halt(137);
                            case "cannot read" -> Files.readString(FOLDER.resolve("missing"));
                            case "needs rates" -> count = System.getProperty("checked.rates").length() == 14 ? in.read() : 0;
                            default -> count = in.read();
                        }
                    }
                    public long digest() { return count; }
                }
            }
            """;

    @TempDir
    private Path directory;

    private TestGroup group;
    private ProcessOptions process;
    private int inputs;

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aSnapshotBecomesKnownWithoutARestoreInTheNode() throws Exception {
        start(true, "none");

        takeSnapshot();

        eventually("the check has passed", () -> group.status("n1").getSnapshotKnownToRestore());
        assertThat(restoringProcesses())
                .hasSize(1)
                .doesNotContain(Long.toString(ProcessHandle.current().pid()));
    }

    @Test
    void aProviderThatDoesNotAllowItIsNeverChecked() throws Exception {
        start(false, "none");

        takeSnapshot();

        assertThat(backup().isKnownToRestore()).isFalse();
        assertThat(restoringProcesses()).isEmpty();
    }

    @Test
    void aFaultyWriterIsFoundWhileTheNodeServesAndSpoilsNoBackup() throws Exception {
        start(true, "forgets");

        takeSnapshot();

        eventually("the check has failed", () -> group.status("n1").getUnrestoringVariantsCount() == 1);
        assertThat(backup().hasSnapshot()).isFalse();

        Files.writeString(directory.resolve("bug"), "none");
        takeSnapshot();
        eventually("a check has passed", () -> group.status("n1").getUnrestoringVariantsCount() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lacks memory", "is killed", "cannot read"})
    void aCheckThatEndsForAnotherReasonProvesNothing(String trouble) throws Exception {
        try (var logged = new LoggedLines(SnapshotChecks.class, Level.INFO)) {
            start(true, trouble);

            takeSnapshot();

            eventually("the check has ended", () -> !logged.lines().isEmpty());
            assertThat(logged.lines()).allMatch(line -> line.startsWith("cannot check a snapshot"));
        }
        assertThat(restoringProcesses()).isNotEmpty();
        Status status = group.status("n1");
        assertThat(status.getSnapshotKnownToRestore()).isFalse();
        assertThat(status.getUnrestoringVariantsList()).isEmpty();
        assertThat(status.getWarningsList()).isEmpty();
    }

    @Test
    void theCheckOfAHostProcessGetsItsSystemProperties() throws Exception {
        process =
                new ProcessOptions(null, List.of("-Dchecked.rates={\"eur\": 'one'}"), List.of(), ProcessOptions.NEVER);
        start(true, "needs rates");

        takeSnapshot();

        eventually("the check has passed", () -> group.status("n1").getSnapshotKnownToRestore());
    }

    @Test
    void anIoErrorInAHostProcessDoesNotStopCompaction() throws Exception {
        process = new ProcessOptions(null, List.of(), List.of(), ProcessOptions.NEVER);
        start(false, "cannot read");
        takeSnapshot();
        group.stop("n1");

        group.start("n1");

        assertThat(restoringProcesses()).isNotEmpty();
        assertThat(group.status("n1").getUnrestoringVariantsList()).isEmpty();
    }

    private void start(boolean allowsSecondMachine, String bug) throws Exception {
        Files.writeString(directory.resolve("bug"), bug);
        Files.createFile(directory.resolve("restores"));
        Path jar = Releases.compile(
                directory.resolve("counter.jar"), "checked.Provider", SOURCE.formatted(directory, allowsSecondMachine));
        group = new TestGroup(directory.resolve("group"), "counting")
                .configure(config -> config.withInstances(
                        List.of(InstanceProfile.of("counting").from(jar).in(process))))
                .start();
    }

    private void takeSnapshot() {
        try (GroupClient client = group.client()) {
            assertThat(client.submit(new byte[1]).join().reply()).containsExactly(++inputs);
        }
        group.node("n1").snapshot().join();
    }

    private List<String> restoringProcesses() throws IOException {
        return Files.readAllLines(directory.resolve("restores"), UTF_8);
    }

    private BackupHeader backup() throws Exception {
        try (NodeClient node =
                NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            byte[] backup = new BackupDownload(node, node.backup(0, false), ByteRate.UNLIMITED).readAllBytes();
            return new BackupReader(new ByteArrayInputStream(backup)).header();
        }
    }
}
