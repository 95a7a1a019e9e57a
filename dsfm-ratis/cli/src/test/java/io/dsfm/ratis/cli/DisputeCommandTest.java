package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disputes from the halt to renewed service, with real nodes in this process. The first node leads at first. */
@Tag("slow")
@Timeout(180)
final class DisputeCommandTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(6);
    private final Map<Integer, DsfmNode> nodes = new HashMap<>();
    /** Holds the variant {@code late}, so that another one wins. */
    private final CompletableFuture<Void> race = new CompletableFuture<>();

    private final Set<Long> idFloors = ConcurrentHashMap.newKeySet();
    /** Keeps the variant {@code late} from writing the snapshot that a rebuild needs. */
    private volatile boolean failsSnapshots;

    private final Thread choosing = new Thread(() -> run("dispute --continue-from n1/late"));
    private int size;
    private long driftSequence = 2;
    private String policy = "earliest";

    @AfterEach
    void stopNodes() throws InterruptedException {
        race.complete(null);
        choosing.join();
        nodes.values().forEach(DsfmNode::close);
    }

    @Test
    void aChoiceAgainstTheLeaderRevokesItsResultsEvenIfItIsDown() throws Exception {
        startGroup("crooked", "late", "late");
        releaseAndHalt();
        assertThat(await("dispute", "n2/late, n3/late"))
                .contains(
                        "sequence 2: differ",
                        "  released: DIFFER",
                        "by n1/crooked",
                        "not released: differ",
                        "after -> after",
                        "--continue-from n2/late --accept-loss");
        assertThat(run(2, "dispute --continue-from n2")).contains("revokes: sequences 2 to 3", "nothing was changed");
        stop(1);
        await("status", "is only a caretaker");
        for (int node : nodes.keySet()) {
            try (NodeClient client = connect(node)) {
                assertThat(client.status().join().getMetricsMap()).containsEntry("raft.leader", 0.0);
            }
        }
        assertThat(run(2, "dispute --continue-from n1")).contains("no running instance");

        assertThat(run(0, "dispute --continue-from n2 --accept-loss")).contains("revoked=2", "serves again");

        assertServes("differ");
        assertThat(idFloors).hasSize(1);
        start(1, "plain");
        for (int node : nodes.keySet()) {
            assertThat(replies(node, 4)).containsExactly("before", "differ", "after", "next");
        }
    }

    @Test
    void aResultThatNoInstanceReproducesIsShownAndItsConsumersNoticeTheRevocation() throws Exception {
        startGroup("crooked, late");
        run(0, "snapshot");
        releaseAndHalt();
        stop(1);
        start(1, "plain");
        assertThat(await("dispute", "n1/plain")).contains("  released: DIFFER", "no running instance");
        try (ResultStream live = stream(1, 3)) {
            long revokedChain = live.take().chainDigest();

            run(0, "dispute --continue-from n1 --accept-loss");

            assertContradicted(live);
            try (ResultStream resumed =
                    ResultStream.open(options(1, 4), SocketTransport.INSTANCE, revokedChain, () -> {})) {
                assertContradicted(resumed);
            }
        }
        assertServes("differ");
        stop(1);
        start(1, "crooked, plain");
        await("status", "leader, ready");
        assertThat(replies(1, 4)).containsExactly("before", "differ", "after", "next");
    }

    @ParameterizedTest
    @CsvSource({"n2/crooked, DIFFER", "n2/late --accept-loss, differ"})
    void aTieLastsThroughRestartsAndAFailoverUntilEitherSideIsChosen(String choice, String reply) throws Exception {
        startGroup("crooked, late", "crooked, late", "crooked, late");
        releaseAndHalt();
        List.of(1, 2, 3).forEach(this::stop);
        start(2, "crooked, late");
        await("dispute --json", "n2/late"); // without a leader
        assertThat(await("dispute", "by n2/crooked")).contains("  released: DIFFER");
        start(3, "crooked, late");
        await("status", "leader, halted");
        await("dispute", "n2/crooked, n3/crooked");
        assertThat(run(2, "dispute --continue-from n2")).contains("instances disagree");

        run(0, "dispute --continue-from " + choice);

        assertServes(reply);
        assertThat(replies(3, 4)).containsExactly("before", reply, "after", "next");
        assertThat(idFloors.isEmpty()).isEqualTo(reply.equals("DIFFER"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"agree:2 | crooked, plain | n1/plain", "majority | crooked;plain | n2"})
    void aTieOnAnUnreleasedOutputRevokesNothing(String releasePolicy, String variants, String choice) throws Exception {
        policy = releasePolicy;
        startGroup(variants.split(";"));
        try (GroupClient client = client()) {
            CompletableFuture<Result> waiting = client.submit("differ".getBytes(UTF_8));
            assertThat(await("dispute", "not released: DIFFER"))
                    .contains("not released: differ")
                    .doesNotContain("REVOKE");

            assertThat(run(0, "dispute --continue-from " + choice)).contains("revoked=0");

            assertThat(waiting.get().reply()).asString(UTF_8).isEqualTo("differ");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"agree:2 | crooked, plain;crooked, plain | n1/plain", "majority | crooked;plain | n2"})
    void aChoiceReportsATieThatFollowsIt(String releasePolicy, String variants, String choice) throws Exception {
        policy = releasePolicy;
        startGroup(variants.split(";"));
        CompletableFuture<Void> tiedAgain = new CompletableFuture<>();

        try (GroupClient client = client()) {
            CompletableFuture<Result> first = client.submit("differ".getBytes(UTF_8));
            await("dispute", "not released: DIFFER");
            CompletableFuture<CommandRun> command = chooseAndHold(choice, tiedAgain);
            first.get();
            awaitReady();
            client.submit("differ again".getBytes(UTF_8));
            await("dispute", "not released: DIFFER AGAIN");
            tiedAgain.complete(null);

            assertThat(command.get().exitCode()).as("%s", command.get()).isEqualTo(5);
            assertThat(command.get().err()).contains("halted again");
            run(0, "dispute --continue-from " + choice);
        } finally {
            tiedAgain.complete(null);
        }
    }

    @Test
    void statusAndTransferSayThatATiedGroupDoesNotServe() throws Exception {
        policy = "majority";
        startGroup("crooked", "plain");
        try (GroupClient client = client()) {
            client.submit("differ".getBytes(UTF_8));
            await("dispute", "not released: DIFFER");
            assertThat(run("status").out()).doesNotContain("leader, ready");
            await("status --json", "no_agreement");
            assertThat(run(0, "transfer n2")).contains("the group does not serve yet");
        }
    }

    @Test
    @Tag("extended")
    void aChoiceReportsAFurtherDisputeThatWaitsForAMissingVoter() throws Exception {
        policy = "majority";
        driftSequence = 3;
        startGroup("crooked", "drifting", "plain");
        awaitReady();
        stop(3);
        CompletableFuture<Void> disputedAgain = new CompletableFuture<>();
        try (GroupClient client = client()) {
            CompletableFuture<Result> first = client.submit("differ".getBytes(UTF_8));
            await("dispute", "not released: DIFFER");
            CompletableFuture<CommandRun> command = chooseAndHold("n2", disputedAgain);
            first.get();
            awaitReady();
            submit("drift");
            try (NodeClient one = connect(1);
                    NodeClient two = connect(2)) {
                one.snapshot(); // compares the states
                two.snapshot();
                await("dispute", "states differ");
            }
            disputedAgain.complete(null);

            assertThat(command.get().exitCode()).as("%s", command.get()).isEqualTo(5);
            assertThat(command.get().err()).contains("another dispute", "start any missing voter");
        } finally {
            disputedAgain.complete(null);
        }
    }

    /** Holds the command after its decision, so that it misses the time in which the group serves. */
    private CompletableFuture<CommandRun> chooseAndHold(String choice, CompletableFuture<Void> until) {
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                if (toString().contains("continuing from")) {
                    until.join();
                }
            }
        };
        return CompletableFuture.supplyAsync(
                () -> CommandRun.of(Map.of(), "", out, arguments("dispute --continue-from " + choice)));
    }

    @Test
    void aTieIsSettledWithANodeDownAndInputsWaiting() throws Exception {
        policy = "agree:2";
        startGroup("crooked, late", "crooked, late", "crooked, late");
        try (GroupClient client = client()) {
            client.submit("differ".getBytes(UTF_8), SubmitOptions.DEFAULT.withIdempotencyKey("differ"));
            client.submit("after".getBytes(UTF_8));
            while (status(1).getInstances(0).getSequence() < 3) {
                Thread.sleep(50);
            }
            race.complete(null);
            await("dispute", "n1/late, n2/late, n3/late");
            stop(3);

            run(0, "dispute --continue-from n1/late");

            assertThat(List.of(status(1), status(2)))
                    .anyMatch(status -> status.getInstancesList().stream()
                            .allMatch(instance -> instance.getState().equals("trusted")));
            assertServes("differ");
        }
        submit("next"); // no checkpoint follows a retry
        start(3, "crooked, late");
        stop(1);
        start(1, "crooked, late");
        for (int node : nodes.keySet()) {
            assertThat(replies(node, 4)).containsExactly("before", "differ", "after", "next");
        }
        awaitReady();
    }

    @Test
    void oneStateAgainstOneIsSettledWithoutTheThirdVoter() throws Exception {
        policy = "majority";
        race.complete(null);
        startGroup("late", "drifting", "late");
        awaitReady();
        stop(3);
        submit("drift");
        run("snapshot"); // compares the states
        await("dispute", "start any missing voter");
        assertThat(run(2, "dispute --continue-from n1/lat"))
                .contains("nothing was changed", "'n1/lat'", "n1/late", "n2/drifting")
                .doesNotContain("halted");

        run(0, "dispute --continue-from n1");

        submit("next");
        assertThat(replies(1, 3)).containsExactly("before", "drift", "next");
    }

    @Test
    void theRecoveryFromATieSurvivesRestartsAndEndsTheWaiver() throws Exception {
        policy = "agree:2";
        race.complete(null);
        startGroup("crooked, late", "crooked, late", "crooked, late");
        try (GroupClient client = client()) {
            client.submit("differ".getBytes(UTF_8));
            await("dispute", "n1/late, n2/late, n3/late");
            chooseWithoutRebuild();
            CompletableFuture<Result> next = client.submit("next".getBytes(UTF_8));
            List.of(1, 2, 3).forEach(this::stop);
            failsSnapshots = false;
            start(2, "crooked, late");
            start(3, "crooked, late");
            assertThat(next.get().sequence()).isEqualTo(3);
            awaitReady();

            CompletableFuture<Result> tied = client.submit("differ again".getBytes(UTF_8));
            await("dispute", "not released: DIFFER AGAIN");
            await("dispute", "n2/late, n3/late");
            assertThat(tied).isNotDone();
            run(0, "dispute --continue-from n2/late");
        }
        start(1, "crooked, late");
        assertThat(replies(1, 4)).containsExactly("before", "differ", "next", "differ again");
    }

    @Test
    @Tag("extended")
    void underMajorityATieIsSettledWithANodeDownAndInputsWaiting() throws Exception {
        policy = "majority";
        startGroup("crooked", "late", "plain");
        awaitReady();
        stop(3);
        try (GroupClient client = client()) {
            client.submit("differ".getBytes(UTF_8), SubmitOptions.DEFAULT.withIdempotencyKey("differ"));
            client.submit("after".getBytes(UTF_8));
            while (status(1).getInstances(0).getSequence() < 3) {
                Thread.sleep(50);
            }
            race.complete(null);
            await("dispute", "not released: differ");

            run(0, "dispute --continue-from n2");

            assertServes("differ");
        }
        assertThat(replies(2, 4)).containsExactly("before", "differ", "after", "next");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"agree:2 | drifting, late", "majority | late;drifting"})
    @Tag("extended")
    void inputsWaitForTheRebuildAfterAChoiceBetweenStates(String releasePolicy, String variants) throws Exception {
        policy = releasePolicy;
        race.complete(null);
        startGroup(variants.split(";"));
        try (GroupClient client = client()) {
            client.submit("drift".getBytes(UTF_8)).get();
            run("snapshot"); // compares the states
            await("status", "leader, halted");
            await("dispute", "--continue-from n1/late");
            CompletableFuture<Result> next = client.submit("next".getBytes(UTF_8));
            chooseWithoutRebuild();
            failsSnapshots = false;

            assertThat(next.get().sequence()).isEqualTo(3);
        }
    }

    private void awaitReady() throws InterruptedException {
        for (int node : nodes.keySet()) {
            while (!status(node).getReady()) {
                Thread.sleep(50);
            }
        }
    }

    private void chooseWithoutRebuild() throws InterruptedException {
        failsSnapshots = true;
        try (NodeClient client = connect(1)) {
            long before = client.dispute(0).join().getDecisionIndex();
            choosing.start();
            while (client.dispute(0).join().getDecisionIndex() == before) {
                Thread.sleep(50);
            }
        }
        await("dispute", "results are waiting");
        choosing.interrupt();
    }

    @Test
    void aTimeoutDuringAHaltNamesTheHalt() throws Exception {
        startGroup("crooked, late");
        releaseAndHalt();
        for (String command : List.of("submit", "query")) {
            CommandRun run;
            do { // on a busy machine, the deadline may pass before the leader answers
                run = CommandRun.of(
                        command, "--hex", "00", "--deadline=1s", "--config=" + directory.resolve("n1.yaml"));
            } while (run.exitCode() == 4 && !run.err().contains("results are halted"));
            assertThat(run.exitCode()).as(run.err()).isEqualTo(4);
            assertThat(run.err()).doesNotContain("electing");
        }
    }

    @Test
    void aDecisionWaitsForASlowNodeButNotForAStoppedOne() throws Exception {
        CompletableFuture<CommandRun> run;
        try (ServerSocket silent = new ServerSocket(ports.get(0), 50, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout((int) TIMEOUT.toMillis());
            run = CompletableFuture.supplyAsync(
                    () -> CommandRun.of("dispute", "--continue-from=n1", "--nodes=" + address(1)));
            try (Socket first = silent.accept()) {
                first.getInputStream().readAllBytes(); // until the handshake times out
            }
            silent.accept().close();
        }
        assertThat(run.get().exitCode()).isEqualTo(4);
        assertThat(run.get().err()).contains("waiting: no node has answered in time");
    }

    @Test
    void aNodeRefusesADecisionForAnotherDispute() throws Exception {
        startGroup("crooked, late");
        DecideRequest.Builder uphold =
                DecideRequest.newBuilder().setUphold(true).setReleasedSequence(1);
        try (NodeClient client = connect(1)) {
            assertThatThrownBy(client.decide(uphold.build())::join).hasMessageContaining("no dispute");
            releaseAndHalt();
            assertThatThrownBy(client.decide(uphold.build())::join).hasMessageContaining("results have changed");
            assertThatThrownBy(client.decide(uphold.setReleasedSequence(3).build())::join)
                    .hasMessageContaining("dispute has changed");
        }
        run(5, "dispute");
    }

    private void releaseAndHalt() throws Exception {
        assertThat(submit("differ")).isEqualTo("DIFFER");
        submit("after");
        race.complete(null);
        for (int node : nodes.keySet()) {
            try (NodeClient client = connect(node)) {
                while (client.dispute(0).join().getHaltedSequence() == 0) {
                    Thread.sleep(50);
                }
            }
        }
    }

    private void assertServes(String disputedReply) throws Exception {
        assertThat(submit("differ")).as("a retry").isEqualTo(disputedReply);
        assertThat(submit("next")).isEqualTo("next");
        await("dispute", "no dispute");
        assertThat(run(1, "dispute --continue-from n1 --accept-loss")).contains("no dispute");
    }

    private static void assertContradicted(ResultStream stream) {
        assertThatThrownBy(() -> stream.take(TIMEOUT))
                .isInstanceOfSatisfying(
                        StreamEndedException.class,
                        end -> assertThat(end.reason()).isEqualTo(StreamEndedException.Reason.CONTRADICTED));
    }

    /** The text is also the idempotency key. */
    private String submit(String text) throws Exception {
        try (GroupClient client = client()) {
            return new String(
                    client.submit(text.getBytes(UTF_8), SubmitOptions.DEFAULT.withIdempotencyKey(text))
                            .get()
                            .reply(),
                    UTF_8);
        }
    }

    private GroupClient client() {
        return GroupClient.connect(
                ClientOptions.builder(nodes.keySet().stream().map(this::address).toList())
                        .deadline(TIMEOUT)
                        .build());
    }

    private NodeClient connect(int node) {
        return NodeClient.connect(address(node), "echo", TIMEOUT);
    }

    private Status status(int node) {
        try (NodeClient client = connect(node)) {
            return client.glance().join();
        }
    }

    private StreamOptions options(int node, long from) {
        return StreamOptions.builder(List.of(address(node))).from(from).build();
    }

    private ResultStream stream(int node, long from) {
        return ResultStream.open(options(node, from));
    }

    private List<String> replies(int node, int count) throws InterruptedException {
        List<String> replies = new ArrayList<>();
        try (ResultStream stream = stream(node, 1)) {
            while (replies.size() < count) {
                replies.add(new String(stream.take().reply(), UTF_8));
            }
        }
        return replies;
    }

    private String await(String line, String text) throws InterruptedException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        CommandRun run = run(line);
        while (!run.out().contains(text) && System.nanoTime() - endNanos < 0) {
            Thread.sleep(200);
            run = run(line);
        }
        assertThat(run.out()).as(run.err()).contains(text);
        return run.out();
    }

    private String run(int exitCode, String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as("%s: %s", line, run).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    private CommandRun run(String line) {
        return CommandRun.of(arguments(line));
    }

    private String[] arguments(String line) {
        return Stream.concat(
                        Stream.of(line.split(" ")),
                        Stream.of("--deadline=60s", "--config=" + directory.resolve("n1.yaml")))
                .toArray(String[]::new);
    }

    private void startGroup(String... variants) throws Exception {
        size = variants.length;
        for (int node = 1; node <= size; node++) {
            start(node, variants[node - 1]);
        }
        submit("before");
        await("transfer n1", "n1 is");
    }

    private void start(int node, String variants) throws Exception {
        List<String> members = IntStream.rangeClosed(1, size)
                .mapToObj(each -> "{node: n%d, raft-address: '127.0.0.1:%d', client-address: '%s'}"
                        .formatted(each, ports.get(each + 2), address(each)))
                .toList();
        Path file = Files.writeString(
                directory.resolve("n" + node + ".yaml"), """
                group: echo
                node: n%d
                data-directory: data-${node}
                application: echo
                variants: [%s]
                arbiter: {policy: '%s', stall: 1m}
                timeouts: {election-min: 1s, election-max: 1500ms}
                members: %s
                """.formatted(node, variants, policy, members));
        StateMachineCatalog catalog = new StateMachineCatalog(
                List.of(new EchoProvider(), new EchoProvider.Crooked(), new Late(), new Drifting()));
        nodes.put(node, DsfmNode.start(NodeConfigReader.read(file), catalog));
    }

    private void stop(int node) {
        nodes.remove(node).close();
    }

    private HostPort address(int node) {
        return HostPort.parse("127.0.0.1:" + ports.get(node - 1));
    }

    /** Counts one input twice, which no reply shows. */
    private final class Drifting extends EchoProvider {

        @Override
        public String variant() {
            return "drifting";
        }

        @Override
        public StateMachine create() {
            return new Echo(false) {
                @Override
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    super.execute(context, input, outputs);
                    count += context.sequence() == driftSequence ? 1 : 0;
                }
            };
        }
    }

    private final class Late extends EchoProvider {

        @Override
        public String variant() {
            return "late";
        }

        @Override
        public StateMachine create() {
            return new Echo(false) {
                @Override
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    if (context.sequence() == 2) {
                        race.join();
                    }
                    super.execute(context, input, outputs);
                }

                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    if (failsSnapshots) {
                        throw new IOException("injected");
                    }
                    super.writeSnapshot(out);
                }

                @Override
                public void onHistoryLost(long idFloor) {
                    idFloors.add(idFloor);
                }
            };
        }
    }
}
