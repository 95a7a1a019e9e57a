package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServerConnection;
import javax.management.MBeanServerDelegate;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group of one node in a process of its own, and the exit codes with which that process terminates.
 */
@Timeout(300)
final class NodeProcessIT {

    @TempDir
    private Path folder;

    private Path config;
    private String raftAddress;
    private String clientAddress;
    private DsfmProcesses processes;

    @BeforeEach
    void writeConfig() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        raftAddress = "127.0.0.1:" + ports.get(0);
        clientAddress = "127.0.0.1:" + ports.get(1);
        config = folder.resolve("n1.yaml");
        Files.writeString(config, config("data"));
        processes = new DsfmProcesses(folder);
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        processes.close();
    }

    @Test
    void servesUntilItIsToldToEndAndThenEndsInOrder() throws Exception {
        Process node = start("node", "--config", config.toString());
        assertThat(firstLine(node)).isEqualTo("node n1 of group g serves clients at " + clientAddress);

        assertThat(output("submit", "hello", "world")).isEqualTo("1\thello world");
        assertThat(output("query", "count")).isEqualTo("1");
        assertThat(output("status")).contains("n1").contains("leader");
        assertThat(output("snapshot")).startsWith("n1 took a snapshot: index=");
        awaitReady();
        assertThat(CommandRun.of("status", "--self", "--config", config.toString())
                        .exitCode())
                .isZero();

        node.destroy();
        assertThat(exitCode(node)).isZero();
        assertThat(errors(node))
                .containsPattern("node started: .* release=committed")
                .doesNotContain("Exception");
    }

    @Test
    @Tag("extended")
    @SuppressWarnings("BanJNDI") // connects only to the node that this test started
    void aJmxClientThatAttachesLaterFindsTheMBeanOfRatis() throws Exception {
        Process node = startNode();
        assertThat(submitFromThisJvm("hello", "60s").exitCode()).isZero();
        VirtualMachine machine = VirtualMachine.attach(Long.toString(node.pid()));
        try (JMXConnector connector =
                JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()))) {
            MBeanServerConnection jmx = connector.getMBeanServerConnection();
            Semaphore registered = new Semaphore(0);
            jmx.addNotificationListener(
                    MBeanServerDelegate.DELEGATE_NAME, (event, context) -> registered.release(), null, null);
            while (jmx.queryNames(new ObjectName("Ratis:service=RaftServer,*"), null)
                    .isEmpty()) {
                assertThat(registered.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            machine.detach();
        }
    }

    @Test
    @Tag("extended")
    void aFlightRecordingCanHaveNettysEvents() throws Exception {
        String event = "io.netty.AllocateBuffer";
        Path recording = folder.resolve("node.jfr");
        processes = new DsfmProcesses(
                folder, "-XX:StartFlightRecording:filename=" + recording + ",+" + event + "#enabled=true");
        Process node = startNode();
        assertThat(submitFromThisJvm("hello", "60s").exitCode()).isZero();
        Process dump = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/jcmd", Long.toString(node.pid()), "JFR.stop", "name=1")
                .start();
        assertThat(dump.waitFor()).isZero();

        assertThat(RecordingFile.readAllEvents(recording).stream()
                        .map(each -> each.getEventType().getName())
                        .distinct())
                .contains(event);
    }

    @Test
    void runsANodeOfTwoGroupsAndNamesTheGroupInEachLogLine() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        Path other = Files.writeString(
                folder.resolve("h.yaml"),
                config("other-data")
                        .replace("group: g", "group: h")
                        .replace(raftAddress, "127.0.0.1:" + ports.get(0))
                        .replace(clientAddress, "127.0.0.1:" + ports.get(1)));
        Process node = start("node", "--no-warm-up", "--config", config.toString(), "--config", other.toString());
        assertThat(node.inputReader().lines().limit(2))
                .containsExactlyInAnyOrder(
                        "node n1 of group g serves clients at " + clientAddress,
                        "node n1 of group h serves clients at 127.0.0.1:" + ports.get(1));

        assertThat(submitFromThisJvm("hello", "60s").exitCode()).isZero();
        assertThat(CommandRun.of("query", "--config", other.toString(), "--deadline", "60s", "--hex", "00")
                        .out()
                        .strip())
                .as("the other group's count, the digit 0")
                .isEqualTo("30");

        node.destroy();
        assertThat(exitCode(node)).as(errors(node)).isZero();
        assertThat(errors(node))
                .containsPattern("@g/n1].* node started: node=n1, group=g")
                .containsPattern("@h/n1].* node stopped: node=n1, group=h")
                .containsPattern("@g/n1].* node stopped: node=n1, group=g")
                .doesNotContainPattern("@g/n1].*group=h")
                .doesNotContainPattern("@h/n1].*group=g\\b");
    }

    @Test
    void endsInOrderWhenItIsToldToWhileItOpensItsData() throws Exception {
        Process stopped = startNode();
        while (stopped.isAlive() && !Files.exists(folder.resolve("data"))) {
            stopped.waitFor(5, TimeUnit.MILLISECONDS);
        }
        stopped.destroy();

        assertThat(exitCode(stopped)).as(errors(stopped)).isZero();
        assertThat(errors(stopped)).contains("node stopped").doesNotContain("Exception", "ERROR");
        firstLine(startNode());
        assertThat(output("submit", "hello")).isEqualTo("1\thello");
    }

    @Test
    void replaysTheLogOfANodeAndRefusesWhatIsNone() throws Exception {
        Process node = startNode();
        firstLine(node);
        output("submit", "one");
        output("submit", "two");
        String data = folder.resolve("data").toString();

        Process running = start("replay", data, "--compare", "plain,plain", "--every", "1");
        assertThat(new String(running.getInputStream().readAllBytes(), UTF_8).lines())
                .hasSize(3)
                .last()
                .matches(line -> line.matches(" +2 .* [0-9a-f]{16}"));
        assertThat(exitCode(running)).as(errors(running)).isZero();
        node.destroy();
        exitCode(node);

        assertThat(processes.output("replay", "--config", config.toString(), "--json"))
                .contains("{\"end\":{\"sequence\":2,");

        refused(2, "accepted: the data-directory of a node", "replay", folder.toString());
        refused(2, "'echo' does not have", "replay", data, "--variant", "nosuch");
        refused(2, "accepted: two, as in A,B", "replay", data, "--compare", "plain");
        refused(2, "found '0'; accepted: a sequence from 1", "replay", data, "--from", "0");
        refused(2, "invalid replay range: from=5, to=2", "replay", data, "--from", "5", "--to", "2");
        refused(2, "Missing required argument", "replay");
    }

    private void refused(int code, String message, String... arguments) throws Exception {
        CommandRun run = processes.runInThisJvm(arguments);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(code);
        assertThat(run.err()).contains(message).doesNotContain("\tat ");
    }

    @Test
    void goesOnAsAVoterWhenItsOnlyStateMachineThrowsAndSaysSo() throws Exception {
        Process node = startNode();
        firstLine(node);

        output("submit", "fine");

        try (GroupClient client = GroupClient.connect(ClientOptions.builder(clientAddress)
                .deadline(Duration.ofMinutes(1))
                .build())) {
            CompletableFuture<?> poison = client.submit("throw".getBytes(UTF_8));
            while (!output("status").contains("stopped")) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            assertThat(submitFromThisJvm("fine", "2s").exitCode()).isNotZero();
            assertThat(poison).isNotCompleted();
        }
        assertThat(node.isAlive()).isTrue();
        node.destroy();
        exitCode(node);
        assertThat(errors(node)).contains("injected", "QUARANTINED", "reason=THREW");
    }

    @Test
    void namesAnAddressThatIsTaken() throws Exception {
        firstLine(startNode());
        Path second = folder.resolve("second.yaml");
        Files.writeString(second, config("other"));

        Process node = start("node", "--no-rehearsal", "--config", second.toString());

        assertThat(exitCode(node)).isEqualTo(2);
        assertThat(errors(node))
                .contains("members[0].raft-address: cannot listen at " + raftAddress)
                .contains("members[0].client-address: cannot listen at " + clientAddress)
                .doesNotContain("\tat ");
        assertThat(folder.resolve("other")).doesNotExist();
    }

    @Test
    void namesADataDirectoryThatIsInUse() throws Exception {
        Process first = startNode();
        firstLine(first);

        Process second = startNode();

        assertThat(exitCode(second)).isEqualTo(2);
        assertThat(errors(second))
                .contains("data-directory: '" + folder.resolve("data") + "' is in use by another process, pid "
                        + first.pid())
                .doesNotContain("\tat ");
    }

    /** A new leader serves clients a few ticks before it reports that it is ready. */
    private void awaitReady() throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        try (NodeClient client = NodeClient.connect(HostPort.parse(clientAddress), "g", Duration.ofMinutes(1))) {
            while (!client.status().join().getReady() && System.nanoTime() - deadlineNanos < 0) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    private CommandRun submitFromThisJvm(String input, String deadline) {
        String hex = HexFormat.of().formatHex(input.getBytes(UTF_8));
        return CommandRun.of("submit", "--config", config.toString(), "--deadline", deadline, "--hex", hex);
    }

    private String config(String data) {
        return """
                group: g
                node: n1
                data-directory: %s
                application: echo
                variants: [plain, plain]
                members: [{node: n1, raft-address: '%s', client-address: '%s'}]
                """.formatted(data, raftAddress, clientAddress);
    }

    private Process startNode() throws IOException {
        return start("node", "--no-warm-up", "--config", config.toString());
    }

    private Process start(String... arguments) throws IOException {
        return processes.start(arguments);
    }

    private String output(String command, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(command, "--nodes", clientAddress, "--deadline", "60s"));
        all.addAll(List.of(arguments));
        return processes.output(all.toArray(String[]::new));
    }

    private String firstLine(Process process) throws IOException {
        String line = process.inputReader().readLine();
        assertThat(line).as(() -> errorsOf(process)).isNotNull();
        return line;
    }

    private String errorsOf(Process process) {
        try {
            return errors(process);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private String errors(Process process) throws IOException {
        return processes.errors(process);
    }

    private static int exitCode(Process process) throws InterruptedException {
        return DsfmProcesses.exitCode(process);
    }
}
