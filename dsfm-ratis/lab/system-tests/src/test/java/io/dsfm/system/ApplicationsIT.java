package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.system.NotaryBuild.Kind;
import io.dsfm.system.NotaryNode.Loading;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Ordinary applications with real libraries, compiled against each released version, keep their results on this build.
 *
 * <p>Each node of a group runs the build for another version, and is named after that version. One after the other, the
 * nodes go through a snapshot, a rollback, a failover and a restart. The offline commands then execute the same inputs.
 */
@Tag("compatibility")
@Timeout(600)
final class ApplicationsIT {

    private static final int NODES_MIN = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String INITIALIZED = "notary: static initializer";
    private static final String ROLLED_BACK = "an instance rolled back after a log truncation";

    /** An archive that was read from a node with {@code jar:} has that build too, and {@code verify} lists it. */
    private static final String ARCHIVED_JAR = "  jar: ";

    /** A public key on the curve P-256. */
    private static final String KEY = "3059301306072a8648ce3d020106082a8648ce3d0301070342000402a13725af0def20852374917d"
            + "9836f48db8d7a5df56f6534121f7fc16cfe11dbd345bf23c6c563d7ec94f07d4b8b1c24dd3ed95d83acfef60b7578bc915c2d4";

    private static final String REQUEST = "{\"owner\": \"Robert\", \"key\": \"" + KEY + "\"}";

    /** Every node runs all the variants, and has one of the versions. Every second node loads them with {@code jar:}. */
    record Layout(Kind kind, List<String> variants, List<String> versions) {}

    @TempDir
    private Path directory;

    private final List<NotaryNode> nodes = new ArrayList<>();
    private Layout layout;
    private MachineNetwork network;
    private GroupClient client;
    private int entries;
    private long sequence;

    static List<Layout> layouts() throws IOException {
        List<Layout> layouts = new ArrayList<>(divide(Kind.STATE_MACHINE, List.of("array", "linked")));
        layouts.addAll(divide(Kind.SERVICE, List.of("heap", "heap")));
        return layouts;
    }

    /** Divides the versions among groups of three to five nodes. Every second group runs both variants. */
    private static List<Layout> divide(Kind kind, List<String> both) throws IOException {
        List<String> versions = kind.versions();
        int groups = versions.size() / NODES_MIN;
        assertThat(groups).as("groups for the versions %s", versions).isPositive();
        List<Layout> layouts = new ArrayList<>();
        for (int group = 0; group < groups; group++) {
            int end = group == groups - 1 ? versions.size() : (group + 1) * NODES_MIN;
            List<String> variants = group % 2 == 0 ? both.subList(0, 1) : both;
            layouts.add(new Layout(kind, variants, versions.subList(group * NODES_MIN, end)));
        }
        return layouts;
    }

    @AfterEach
    void stop() throws IOException {
        if (client != null) {
            client.close();
        }
        if (network != null) {
            for (NotaryNode node : nodes) {
                node.kill(network);
            }
            network.close();
        }
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void keepsItsResultsThroughSnapshotsRollbacksFailoversAndRestarts(Layout tested) throws Exception {
        layout = tested;
        System.out.println("progress: " + layout);
        startGroup();
        long machines = layout.variants().size();

        for (NotaryNode node : nodes) {
            assertServes(node);
            long initializations = node.process().count(INITIALIZED);

            node.ask(NodeClient::snapshot);
            assertServes(node);

            rollBack(node);
            assertServes(node);
            assertThat(node.process().count(INITIALIZED))
                    .as("static initializations on %s, after a snapshot and a rollback", node.name())
                    .isBetween(initializations, Math.max(initializations, machines));

            node.kill(network);
            assertNextEntry(submit());

            node.start(network);
            assertServes(node);
        }

        assertOfflineCommandsCompute(awaitAgreedDigest());
    }

    private void startGroup() throws IOException, InterruptedException {
        for (String version : layout.versions()) {
            nodes.add(new NotaryNode(version, directory));
        }
        network = new MachineNetwork(
                layout.versions(), nodes.stream().map(NotaryNode::raftPort).toList());
        for (NotaryNode node : nodes) {
            NotaryBuild build = NotaryBuild.compile(layout.kind(), node.name(), node.workspace());
            Loading loading = nodes.indexOf(node) % 2 == 0 ? Loading.CLASS_PATH : Loading.JAR;
            node.configure(build, loading, layout.variants(), nodes);
        }
        for (NotaryNode node : nodes) {
            node.start(network);
        }
        awaitLeader(nodes);
        client = GroupClient.connect(ClientOptions.builder(
                        nodes.stream().map(NotaryNode::clientAddress).toList())
                .deadline(PATIENCE)
                .build());
    }

    /** Makes the node the leader, and checks its next result. All instances in the group must agree with it. */
    private void assertServes(NotaryNode node) throws IOException, InterruptedException {
        for (NotaryNode member : nodes) {
            await(member.name() + " is ready", () -> isReady(member.status()));
        }
        if (!awaitLeader(nodes).equals(node)) {
            InJvmCommand.in(node.workspace(), "transfer " + node.name() + " -c ./node.yaml --deadline 2m")
                    .requireSuccess();
        }
        assertNextEntry(submit());
        awaitAgreedDigest();
        if (layout.variants().size() == 1) {
            for (NotaryNode member : nodes) {
                assertThat(member.process().count(INITIALIZED))
                        .as("static initializations on %s", member.name())
                        .isOne();
            }
        }
    }

    private boolean isReady(Status status) {
        return status.getReady() && hasExecuted(status, sequence);
    }

    /**
     * The isolated leader executes an input that no follower gets. Closing the links discards that entry and starts an
     * election. The client then repeats the input, so an instance that has not undone it would count it twice.
     */
    private void rollBack(NotaryNode leader) throws IOException, InterruptedException {
        long rollbacks = leader.process().count(ROLLED_BACK) + layout.variants().size();
        Partition isolation = Partition.around(List.of(leader.name()), layout.versions());
        network.partition(isolation, false);
        CompletableFuture<Result> uncommitted = submit();
        await(leader.name() + " has executed the input", () -> hasExecuted(leader.status(), sequence + 1));

        network.partition(isolation, true);
        awaitLeader(nodes.stream().filter(node -> !node.equals(leader)).toList());
        network.heal();

        await(
                leader.name() + " has rolled back",
                () -> leader.status().getReady() && leader.process().count(ROLLED_BACK) >= rollbacks);
        assertNextEntry(uncommitted);
    }

    private void assertOfflineCommandsCompute(String digest) throws IOException, InterruptedException {
        NotaryNode withClassPath = nodes.get(0);
        NotaryNode withJar = nodes.get(1);
        InJvmCommand.in(withClassPath.workspace(), "archive ./archive -c ./node.yaml --once")
                .requireSuccess();
        InJvmCommand.in(withJar.workspace(), "backup ./backup -c ./node.yaml --oldest --from " + withJar.name())
                .requireSuccess();

        boolean isAlone = layout.variants().size() == 1;
        String compare =
                Set.copyOf(layout.variants()).size() == 1 ? "" : " --compare " + String.join(",", layout.variants());
        try (Program replay = withClassPath.command("replay -c node.yaml" + compare);
                Program verify = withClassPath.command("verify archive --replay");
                Program restore =
                        withJar.command("restore backup -c node.yaml --set group=new --set data-directory=new")) {
            for (Program command : List.of(replay, verify, restore)) {
                assertThat(command.finish()).contains(digest);
                if (isAlone) {
                    long builds = 1 + command.count(ARCHIVED_JAR);
                    assertThat(command.count(INITIALIZED)).as(command.output()).isBetween(1L, builds);
                }
            }
        }
    }

    private CompletableFuture<Result> submit() {
        return client.submit(layout.kind().encode(REQUEST));
    }

    private void assertNextEntry(CompletableFuture<Result> submitted) {
        Result result = submitted.join();
        entries++;
        sequence = result.sequence();
        assertThat(layout.kind().decode(result.reply()))
                .isEqualTo("Lisbon " + entries + ": soundex=R163 valid=true bytes=15");
    }

    /** The digest covers the state and all outputs so far. */
    private String awaitAgreedDigest() throws IOException, InterruptedException {
        Set<Long> digests = new HashSet<>();
        for (NotaryNode node : nodes) {
            await(node.name() + " has caught up", () -> hasExecuted(node.status(), sequence));
            node.ask(NodeClient::status).getInstancesList().forEach(instance -> digests.add(instance.getDigest()));
        }
        assertThat(digests).as("the digests at sequence %d", sequence).hasSize(1);
        return HexFormat.of().toHexDigits(digests.iterator().next());
    }

    private boolean hasExecuted(Status status, long last) {
        List<InstanceStatus> instances = status.getInstancesList();
        return instances.size() == layout.variants().size()
                && instances.stream()
                        .allMatch(instance -> instance.getState().equals("trusted") && instance.getSequence() == last);
    }

    private static NotaryNode awaitLeader(List<NotaryNode> candidates) throws IOException, InterruptedException {
        List<NotaryNode> leaders = new ArrayList<>();
        await("there is a leader", () -> {
            for (NotaryNode node : candidates) {
                if (node.status().getLeaderReady()) {
                    leaders.add(node);
                }
            }
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    private static void await(String what, Polling.Condition<IOException> condition)
            throws IOException, InterruptedException {
        assertThat(Polling.until(PATIENCE, 100, condition))
                .as("gave up waiting until %s", what)
                .isTrue();
    }
}
