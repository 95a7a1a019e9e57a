package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.Status;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.StateMachine;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a group from {@code ae8d7a18} to this build, and its application to the next version, under a load of orders.
 * {@link ServiceRollingUpgradeIT} starts from a later version.
 */
@Tag("compatibility")
@Timeout(300)
final class RollingUpgradeIT {

    /** The classes of the released version; its libraries are those of today. {@code make} beside it packs one. */
    private static final Path RELEASED = Path.of("src", "test", "released", "ae8d7a18.jar");

    private static final String GROUP = "rolling";
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WINDOW = 64;
    private static final long PAUSE_NANOS = 2_000_000; // the nodes need the processors too

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(2 * NODES.size());
    private final Map<String, Process> processes = new LinkedHashMap<>();
    private volatile boolean isEnough;
    private final AtomicLong answered = new AtomicLong();

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    private HostPort address(String node) {
        return new HostPort("127.0.0.1", ports.get(2 * NODES.indexOf(node) + 1));
    }

    private Path configuration(String node, String variants) throws IOException {
        String members = NODES.stream()
                .map(each -> "  - {node: %s, raft-address: '127.0.0.1:%d', client-address: '%s'}%n"
                        .formatted(each, ports.get(2 * NODES.indexOf(each)), address(each)))
                .collect(Collectors.joining());
        return Files.writeString(directory.resolve(node + ".yaml"), """
                group: %s
                node: %s
                data-directory: %s
                application: matching-engine
                variants: %s
                timeouts: {election-min: 1s, election-max: 2s}
                members:
                %s""".formatted(
                        GROUP, node, directory.resolve(node), variants, members));
    }

    /** The command line of a version: the libraries are the same, and the classes its own. */
    private static List<String> released(List<String> today) {
        List<String> command = new ArrayList<>(today);
        int classPath = command.indexOf("-cp") + 1;
        String libraries = Arrays.stream(command.get(classPath).split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains(File.separator + "target" + File.separator))
                .filter(entry -> !entry.contains(Path.of("io", "dsfm").toString()))
                .collect(Collectors.joining(File.pathSeparator));
        command.set(classPath, RELEASED.toAbsolutePath() + File.pathSeparator + libraries);
        return command;
    }

    private static List<String> nodeCommand(Path configuration) {
        return NodeCommandLine.of(
                Dsfm.class, 256, List.of("node", "--no-rehearsal", "--config", configuration.toString()));
    }

    private void start(String node, List<String> command) throws IOException {
        File log = directory.resolve(node + ".log").toFile();
        processes.put(
                node,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                        .start());
    }

    private <T> T ask(String node, Function<NodeClient, CompletableFuture<T>> question) throws Exception {
        try (NodeClient client = NodeClient.connect(address(node), GROUP, TIMEOUT)) {
            return question.apply(client).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void eventually(String what, BooleanSupplier holds) throws IOException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                StringBuilder logs = new StringBuilder(what);
                for (String node : NODES) {
                    logs.append("\n--- ").append(node).append('\n');
                    logs.append(Files.readString(directory.resolve(node + ".log")));
                }
                throw new AssertionError(logs);
            }
            LockSupport.parkNanos(50_000_000);
        }
    }

    private boolean is(String node, Function<Status, Boolean> state) {
        try {
            return state.apply(ask(node, NodeClient::status));
        } catch (GroupClientException | ExecutionException | TimeoutException e) {
            return false; // it is starting, or has dropped the connection
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Stops a node in order, and starts it with this version. */
    private void replace(String node) throws Exception {
        Process old = Objects.requireNonNull(processes.get(node));
        old.destroy();
        assertThat(old.waitFor()).as(node).isIn(0, 128 + 15);
        long before = answered.get();
        String variants = "[tree, {variant: tree, name: next, role: shadow, process: none}]";
        start(node, nodeCommand(configuration(node, variants)));
        eventually(node + " has caught up", () -> is(node, status -> status.getReleasedSequence() >= before));
    }

    private void lead(String node) throws Exception {
        eventually(node + " leads", () -> {
            for (String each : NODES) {
                if (is(each, status -> status.getRole().equals("LEADER"))) {
                    return each.equals(node) || handsOver(each, node);
                }
            }
            return false;
        });
    }

    private boolean handsOver(String leader, String node) {
        try {
            ask(leader, client -> client.transfer(node));
        } catch (Exception e) {
            // the other node may not have caught up yet, and is asked again until it leads
        }
        return false;
    }

    /** Has n1 activate the next version. Like the command, it asks again if n1 is busy or has lost its leadership. */
    private Activated activate() throws Exception {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            lead("n1");
            try {
                return ask("n1", client -> client.activate(MatchingApplication.SPECIFICATION_VERSION));
            } catch (ExecutionException e) {
                String refusal = String.valueOf(e.getMessage());
                boolean isTransient = refusal.contains("reason=BUSY") || refusal.contains("reason=NOT_LEADER");
                if (!isTransient || System.nanoTime() - endNanos > 0) {
                    throw e;
                }
            }
        }
    }

    @Test
    void nodesAreReplacedInTurnUnderLoadAndNothingIsLost() throws Exception {
        for (String node : NODES) {
            start(node, released(nodeCommand(configuration(node, "[tree]"))));
        }
        List<byte[]> inputs = new ArrayList<>();
        CompletableFuture<List<Result>> load = CompletableFuture.supplyAsync(() -> submitUntilEnough(inputs));
        eventually("the released version answers", () -> answered.get() > 100);

        replace("n1");
        for (String leader : List.of("n2", "n1")) { // an old leader grants no turns, and old followers serve no files
            lead(leader);
            assertThatThrownBy(this::submitWithKey).hasMessageContaining("does not support idempotency keys");
            for (String node : NODES) {
                assertThat(ask(
                                        node,
                                        client -> client.onProgress(progress -> false)
                                                .snapshot())
                                .getSequence())
                        .isPositive();
            }
        }
        replace("n2");
        assertThatThrownBy(this::activate).hasMessageContaining("n3 runs an earlier version of dsfm");
        replace("n3");
        Activated change = activate();
        long changed = answered.get();
        eventually("the load continues", () -> answered.get() > changed + 200);
        isEnough = true;

        List<Result> results = load.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertRight(inputs, results, change.getIndex());
        assertThat(results.get(results.size() - 1).index()).isGreaterThan(change.getIndex());
        assertThat(submittedByReleasedClient()).contains("accepted");
        eventually(
                "all have the same state",
                () -> NODES.stream()
                                .map(node -> digestAt(node, results.size() + 1))
                                .distinct()
                                .filter(digest -> digest != 0)
                                .count()
                        == 1);
        assertThat(submitWithKey().sequence()).isEqualTo(submitWithKey().sequence());
    }

    private Result submitWithKey() {
        List<HostPort> addresses = NODES.stream().map(this::address).toList();
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(addresses).deadline(TIMEOUT).build())) {
            byte[] input = Objects.requireNonNull(new GeneratedFlow(5, 1).next());
            return client.submit(input, SubmitOptions.DEFAULT.withIdempotencyKey("k"))
                    .join();
        }
    }

    private long digestAt(String node, long sequence) {
        long[] digest = {System.nanoTime()}; // a node that does not answer agrees with none
        is(node, status -> {
            digest[0] = status.getInstances(0).getSequence() == sequence
                    ? status.getInstances(0).getDigest()
                    : System.nanoTime(); // like no other
            return true;
        });
        return digest[0];
    }

    private List<Result> submitUntilEnough(List<byte[]> inputs) {
        GeneratedFlow flow = new GeneratedFlow(5, 1_000_000);
        List<CompletableFuture<Result>> underWay = new ArrayList<>();
        List<HostPort> addresses = NODES.stream().map(this::address).toList();
        try (GroupClient client = GroupClient.connect(new ClientOptions(addresses, GROUP, 7, WINDOW, TIMEOUT))) {
            while (!isEnough) {
                byte[] input = Objects.requireNonNull(flow.next());
                inputs.add(input);
                underWay.add(client.submit(input).whenComplete((result, failure) -> answered.incrementAndGet()));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            return underWay.stream().map(CompletableFuture::join).toList();
        }
    }

    /** Each result is the next one, and what the engine gives that was the group's at that entry of the log. */
    private static void assertRight(List<byte[]> inputs, List<Result> results, long changedAtIndex) {
        StateMachine model = new TreeProvider().create();
        for (int i = 0; i < results.size(); i++) {
            Result result = results.get(i);
            assertThat(result.sequence()).isEqualTo(i + 1);
            model.onActiveVersion(result.index() > changedAtIndex ? MatchingApplication.SPECIFICATION_VERSION : 2);
            Given given = new Given();
            model.execute(new Context(result), ByteBuffer.wrap(inputs.get(i)).asReadOnlyBuffer(), given);
            Given found = new Given();
            result.events().forEach(event -> found.event(event.type(), event.payload(), 0, event.payload().length));
            found.reply(result.reply(), 0, result.reply().length);
            assertThat(found.parts).as("result %d", i + 1).containsExactlyInAnyOrderElementsOf(given.parts);
        }
    }

    private String submittedByReleasedClient() throws Exception {
        List<String> command = released(NodeCommandLine.of(
                Dsfm.class,
                128,
                List.of("submit", "--nodes", address("n2").toString(), "--deadline", "60s", "buy 1 900000001 1@1")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private record Context(Result result) implements InputContext {

        @Override
        public long index() {
            return result.index();
        }

        @Override
        public long sequence() {
            return result.sequence();
        }

        @Override
        public long timestampNanos() {
            return result.timestampNanos();
        }

        @Override
        public long clientId() {
            return 7;
        }
    }

    private static final class Given implements Outputs {
        private final List<String> parts = new ArrayList<>();

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            parts.add("reply " + HexFormat.of().formatHex(bytes, offset, offset + length));
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            parts.add(type + " " + HexFormat.of().formatHex(bytes, offset, offset + length));
        }

        @Override
        public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
            if (audience.includes(new Recipient("", 7))) {
                event(type, bytes, offset, length);
            }
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {}

        @Override
        public void cancelTimer(long timerId) {}
    }
}
