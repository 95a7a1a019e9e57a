package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.TIMEOUT;
import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.api.Stub.Call;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.OpenReply;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.TransferRequest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Calls to the leader's own API port, which reaches its node without a socket. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LeaderPortTest {

    private static final int IN_FLIGHT = 50;

    private interface Event {
        void run() throws InterruptedException;
    }

    private final List<DsfmNode> nodes = new ArrayList<>();
    private final List<Stub> stubs = new ArrayList<>();

    @BeforeAll
    void startGroup(@TempDir Path directory) throws Exception {
        for (NodeConfig config : LedgerNodes.configs(directory, 3)) {
            nodes.add(start(config));
            stubs.add(new Stub(config.api().address()));
        }
    }

    @AfterAll
    void stopGroup() {
        stubs.forEach(Stub::close);
        nodes.parallelStream().forEach(DsfmNode::close);
    }

    @Test
    void thePortDoesNotDialItsOwnNode(@TempDir Path directory) throws Exception {
        NodeConfig config = LedgerNodes.configs(directory, 1).get(0);
        int advertised = config.self().clientAddress().port();
        try (ServerSocket silent = new ServerSocket(advertised, 1, InetAddress.getLoopbackAddress())) {
            HostPort listening = new HostPort(
                    silent.getInetAddress().getHostAddress(), FreePorts.find(1).get(0));
            Network elsewhere = new Network(null, listening, null, true, Map.of(), config.api());

            try (DsfmNode node = start(config.with(elsewhere));
                    Stub port = new Stub(node.config().api().address())) {
                assertThat(cents(port, open(port, 7))).isEqualTo(7);
            }
        }
    }

    @Test
    void callsAreExecutedOnceAndInOrderWhileLeadershipLeavesAndReturns() throws Exception {
        int home = awaitLeader();
        int away = (home + 1) % nodes.size();
        Stub port = stubs.get(home);
        TransferRequest transfer = newTransfer(port);
        IntFunction<Call> sender = number -> send(port, transfer);

        List<Call> calls = new ArrayList<>();
        sendDuring(() -> makeLeader(nodes.get(away)), sender, calls);
        sendDuring(() -> makeLeader(nodes.get(home)), sender, calls);

        assertThat(calls).extracting(Call::end).containsOnly("OK executed");
        assertThat(calls.stream().map(Call::sequence).toList()).isSorted().doesNotHaveDuplicates();
        assertThat(cents(port, transfer.getTo())).isEqualTo(calls.size());
    }

    @Test
    void aGracefulShutdownLeavesNoCallInDoubt() throws Exception {
        int leader = awaitLeader();
        Stub port = stubs.get(leader);
        TransferRequest transfer = newTransfer(port);

        List<Call> calls = new ArrayList<>();
        sendDuring(nodes.get(leader)::close, number -> send(port, transfer), calls);
        List<String> ends = calls.stream().map(Call::end).toList();
        restart(leader);

        // A call that finds the port closed has no outcome, and must not have been executed.
        assertThat(ends).isSubsetOf("OK executed", "UNAVAILABLE not-executed", "UNAVAILABLE null");
        long executed = calls.stream().filter(call -> call.status().isOk()).count();
        assertThat(cents(stubs.get((leader + 1) % nodes.size()), transfer.getTo()))
                .isEqualTo(executed);
    }

    @Test
    void callsToALeaderThatFailsAreExecutedOnceIfRetriedWithTheirKeys() throws Exception {
        int leader = awaitLeader();
        Stub port = stubs.get(leader);
        Stub survivor = stubs.get((leader + 1) % nodes.size());
        TransferRequest transfer = newTransfer(port);
        Event failure = () -> {
            nodes.get(leader).fail("injected", new IllegalStateException("injected"));
            nodes.get(leader).close();
        };

        List<Call> calls = new ArrayList<>();
        sendDuring(failure, number -> send(port, transfer, "idempotency-key", "k" + number), calls);
        restart(leader);
        List<Call> retries = new ArrayList<>();
        for (int number = 0; number < calls.size(); number++) {
            awaitRoom(retries);
            retries.add(send(survivor, transfer, "idempotency-key", "k" + number));
        }

        assertThat(retries).extracting(Call::end).containsOnly("OK executed");
        assertThat(cents(survivor, transfer.getTo())).isEqualTo(calls.size());
        for (int number = 0; number < calls.size(); number++) {
            if (calls.get(number).status().isOk()) {
                assertThat(retries.get(number).sequence())
                        .isEqualTo(calls.get(number).sequence());
            }
        }
    }

    /** Keeps calls in flight from before the event until after it, or until one fails. Returns once the event is over. */
    private static void sendDuring(Event event, IntFunction<Call> sender, List<Call> calls) throws Exception {
        sendWindow(sender, calls);
        FutureTask<Boolean> happening = new FutureTask<>(() -> {
            event.run();
            return true;
        });
        new Thread(happening, "event").start();
        boolean isServing = true;
        while (isServing && !happening.isDone()) {
            isServing = awaitRoom(calls);
            calls.add(sender.apply(calls.size()));
        }
        happening.get();
        sendWindow(sender, calls);
    }

    private static void sendWindow(IntFunction<Call> sender, List<Call> calls) {
        for (int i = 0; i < IN_FLIGHT; i++) {
            awaitRoom(calls);
            calls.add(sender.apply(calls.size()));
        }
    }

    /** Waits for the oldest call of a full window, and returns false if it has failed. */
    private static boolean awaitRoom(List<Call> calls) {
        return calls.size() < IN_FLIGHT
                || calls.get(calls.size() - IN_FLIGHT).status().isOk();
    }

    /** Returns the leader's position in {@link #nodes}. */
    private int awaitLeader() throws InterruptedException {
        eventually("every node can vote", () -> nodes.stream().allMatch(DsfmNode::isReady));
        eventually("a leader", () -> nodes.stream().anyMatch(DsfmNode::isLeaderReady));
        return IntStream.range(0, nodes.size())
                .filter(i -> nodes.get(i).isLeaderReady())
                .findFirst()
                .orElse(0);
    }

    private static DsfmNode start(NodeConfig config) throws Exception {
        return DsfmNode.start(config, new StateMachineCatalog(List.of(LedgerNodes.LEDGER)));
    }

    private void restart(int node) throws Exception {
        NodeConfig config = nodes.get(node).config();
        nodes.set(node, start(config));
        stubs.set(node, new Stub(config.api().address())).close();
    }

    /** Repeats the transfer until it has worked, because a loaded machine may hold an election of its own. */
    private void makeLeader(DsfmNode target) throws InterruptedException {
        eventually("the transfer of leadership", () -> {
            nodes.stream()
                    .filter(node -> node != target && node.isLeaderReady())
                    .forEach(leader -> tryTransfer(leader, target));
            return target.isLeaderReady();
        });
    }

    private static void tryTransfer(DsfmNode leader, DsfmNode target) {
        try (NodeClient admin = NodeClient.connect(leader.config().self().clientAddress(), "test", TIMEOUT)) {
            admin.transfer(target.config().node())
                    .exceptionally(refused -> null)
                    .join();
        }
    }

    /** Opens two accounts, and returns a transfer of one cent between them. */
    private static TransferRequest newTransfer(Stub port) throws Exception {
        return TransferRequest.newBuilder()
                .setFrom(open(port, 1_000_000))
                .setTo(open(port, 0))
                .setCents(1)
                .build();
    }

    private static Call send(Stub port, TransferRequest transfer, String... headers) {
        return port.call("fixture.Ledger/Transfer", transfer, headers);
    }

    private static long open(Stub port, long cents) throws Exception {
        OpenRequest request = OpenRequest.newBuilder().setCents(cents).build();
        return port.call("fixture.Ledger/Open", request)
                .next(OpenReply.parser())
                .getId();
    }

    private static long cents(Stub port, long account) throws Exception {
        GetAccountRequest request =
                GetAccountRequest.newBuilder().setId(account).build();
        return port.call("fixture.Ledger/GetAccount", request)
                .next(Account.parser())
                .getCents();
    }
}
