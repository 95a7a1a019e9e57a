package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.embedded.NodeBuilder;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.Code;
import io.dsfm.service.Services;
import io.dsfm.service.client.Executed;
import io.dsfm.service.client.RejectedException;
import io.dsfm.service.client.ServiceClient;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.HoldExpired;
import io.dsfm.service.fixture.HoldReply;
import io.dsfm.service.fixture.HoldRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.LedgerProto;
import io.dsfm.service.fixture.OpenReply;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.TransferReply;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.service.fixture.Transferred;
import io.dsfm.statemachine.StateMachine;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The typed client of a service, against a group of three nodes. */
@Timeout(180)
final class TypedClientIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int TRANSFERS = 500;
    private static final List<EmbeddedNode> NODES = new ArrayList<>();
    private static final List<String> ADDRESSES = new ArrayList<>();

    interface LedgerApi {
        OpenReply open(OpenRequest request);

        CompletableFuture<OpenReply> openAsync(OpenRequest request);

        TransferReply transfer(TransferRequest request);

        TransferReply transfer(TransferRequest request, Duration deadline);

        Executed<TransferReply> transfer(TransferRequest request, SubmitOptions options);

        CompletableFuture<Executed<TransferReply>> transferAsync(TransferRequest request);

        Executed<HoldReply> hold(HoldRequest request);

        Account getAccount(GetAccountRequest request);

        default long openWith(long cents) {
            return open(OpenRequest.newBuilder().setCents(cents).build()).getId();
        }

        default long balance(long id) {
            return getAccount(GetAccountRequest.newBuilder().setId(id).build()).getCents();
        }
    }

    interface WrongApi {
        OpenReply opn(OpenRequest request);

        OpenReply transfer(TransferRequest request);

        HoldReply hold(OpenRequest request);

        Executed<Account> getAccount(GetAccountRequest request);
    }

    /** Runs in a class loader that has the shaded client. */
    public static final class Program {
        private Program() {}

        public static long run(String[] addresses) {
            try (GroupClient client = GroupClient.connect(ClientOptions.builder(addresses)
                    .deadline(Duration.ofMinutes(2))
                    .build())) {
                LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
                return ledger.balance(ledger.openWith(17));
            }
        }
    }

    @BeforeAll
    static void startGroup(@TempDir Path directory) throws Exception {
        List<String> raft = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            raft.add("127.0.0.1:" + Workspace.freePort());
            ADDRESSES.add("127.0.0.1:" + Workspace.freePort());
        }
        for (int i = 0; i < 3; i++) {
            NodeBuilder builder = EmbeddedNode.builder()
                    .group("ledger")
                    .node("n" + i)
                    .dataDirectory(directory.resolve("n" + i))
                    .variants(Services.variant(Ledger.class, "heap"));
            for (int member = 0; member < 3; member++) {
                builder.member("n" + member, raft.get(member), ADDRESSES.get(member));
            }
            NODES.add(builder.start());
        }
        for (EmbeddedNode node : NODES) {
            node.awaitReady(TIMEOUT);
        }
    }

    @AfterAll
    static void stopGroup() {
        NODES.forEach(EmbeddedNode::close);
    }

    private static GroupClient connect() {
        return GroupClient.connect(
                NODES.get(0).clientOptions().deadline(TIMEOUT).build());
    }

    private static TransferRequest transfer(long from, long to, long cents) {
        return TransferRequest.newBuilder()
                .setFrom(from)
                .setTo(to)
                .setCents(cents)
                .build();
    }

    @Test
    void executesEachCommandOnceAcrossALeaderChange() {
        try (GroupClient client = connect()) {
            LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
            long from = ledger.openWith(1_000_000_000);
            long to = ledger.openWith(0);
            List<CompletableFuture<Executed<TransferReply>>> results = new ArrayList<>();
            CompletableFuture<Void> stopped = null;

            // The window stays full from before the leader stops until afterwards.
            for (int left = TRANSFERS; left > 0; left -= stopped != null && stopped.isDone() ? 1 : 0) {
                results.add(ledger.transferAsync(transfer(from, to, 1)));
                if (stopped == null && results.size() >= TRANSFERS) {
                    stopped = NODES.stream()
                            .filter(EmbeddedNode::isLeader)
                            .findFirst()
                            .map(leader -> CompletableFuture.runAsync(leader::close))
                            .orElse(null);
                }
            }

            assertThat(stopped).isCompleted();
            assertThat(results.stream().map(CompletableFuture::join).map(Executed::sequence))
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(ledger.balance(to)).isEqualTo(results.size());
            Executed<TransferReply> last = results.get(results.size() - 1).join();
            assertThat(last.result().requestNumber()).isEqualTo(results.size() + 2);
            assertThat(last.events())
                    .containsExactly(Transferred.newBuilder()
                            .setFrom(from)
                            .setTo(to)
                            .setCents(1)
                            .build())
                    .isEqualTo(last.events(Transferred.class));
        }
    }

    @Test
    void executesACommandOnceUnderItsKeyAcrossClients() {
        try (GroupClient one = connect();
                GroupClient other = connect()) {
            LedgerApi ledger = ServiceClient.create(one, LedgerProto.class, LedgerApi.class);
            LedgerApi retrying = ServiceClient.create(other, LedgerProto.class, LedgerApi.class);
            long from = ledger.openWith(5);
            long to = ledger.openWith(5);
            SubmitOptions key = SubmitOptions.DEFAULT.withIdempotencyKey("rent");

            long sequence = ledger.transfer(transfer(from, to, 2), key).sequence();

            assertThat(retrying.transfer(transfer(from, to, 2), key).sequence()).isEqualTo(sequence);
            assertThatThrownBy(() -> retrying.transfer(transfer(from, to, 1), key))
                    .isInstanceOf(RefusedException.class);
            assertThat(ledger.balance(from)).isEqualTo(3);
        }
    }

    @Test
    void reportsRejectionsAndRefusals() {
        try (GroupClient client = connect()) {
            LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
            long id = ledger.openWith(5);

            assertThatThrownBy(() -> ledger.transfer(transfer(id, id, 6)))
                    .hasMessage("insufficient funds")
                    .hasStackTraceContaining("reportsRejectionsAndRefusals")
                    .isInstanceOfSatisfying(RejectedException.class, e -> {
                        assertThat(e.code()).isEqualTo(Code.FAILED_PRECONDITION);
                        assertThat(e.result().orElseThrow().requestNumber()).isEqualTo(2);
                    });
            assertThat(ledger.transferAsync(transfer(id, id, 6))
                            .handle((result, failure) -> failure)
                            .join())
                    .isInstanceOf(RejectedException.class);
            assertThatThrownBy(() -> ledger.balance(-1))
                    .isInstanceOfSatisfying(
                            RejectedException.class, e -> assertThat(e.code()).isEqualTo(Code.NOT_FOUND));
            assertThatThrownBy(() -> ledger.transfer(transfer(id, id, 1), Duration.ZERO))
                    .isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void refusesToBlockTheClientsOwnThread() {
        try (GroupClient client = connect()) {
            LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
            Thread caller = Thread.currentThread();
            Object outcome;
            do { // a callback that is added after the result has arrived runs on this thread instead
                outcome = ledger.openAsync(OpenRequest.getDefaultInstance())
                        .thenApply(reply -> Thread.currentThread() == caller ? 0 : ledger.balance(reply.getId()))
                        .handle((balance, failure) -> failure)
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join();
            } while (outcome == null);

            assertThat((Throwable) outcome).hasMessageContaining("would deadlock");
        }
    }

    @Test
    void namesEveryMethodThatDoesNotMatch() {
        try (GroupClient client = connect()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ServiceClient.create(client, LedgerProto.class, WrongApi.class))
                    .withMessageContainingAll(
                            "opn: matches no rpc",
                            "transfer: must return TransferReply",
                            "hold: must take HoldRequest",
                            "getAccount: must return Account, directly");
        }
    }

    @Test
    void readsATimersEventFromTheStream() throws InterruptedException {
        try (GroupClient client = connect()) {
            LedgerApi ledger = ServiceClient.create(client, LedgerProto.class, LedgerApi.class);
            Executed<HoldReply> hold = ledger.hold(HoldRequest.newBuilder()
                    .setAccount(ledger.openWith(5))
                    .setCents(5)
                    .build());
            ResultFilter filter = new ResultFilter(Set.of(), Set.of(ServiceCodec.eventType(HoldExpired.class)));

            try (ResultStream stream = ResultStream.open(NODES.get(0)
                    .streamOptions()
                    .from(hold.sequence())
                    .filter(filter)
                    .build())) {
                StreamResult result = stream.take();

                assertThat(ServiceCodec.of(LedgerProto.class).events(result))
                        .containsExactly(HoldExpired.newBuilder()
                                .setHold(hold.reply().getHold())
                                .build());
            }
        }
    }

    @Test
    void worksWithTheShadedClient() throws Exception {
        List<URL> path = new ArrayList<>();
        path.add(MavenProject.shadedJar("client").toUri().toURL());
        Stream.of(StateMachine.class, ServiceClient.class, Message.class, LedgerProto.class, Program.class)
                .forEach(type ->
                        path.add(type.getProtectionDomain().getCodeSource().getLocation()));

        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Object balance = loader.loadClass(Program.class.getName())
                    .getMethod("run", String[].class)
                    .invoke(null, (Object) ADDRESSES.toArray(String[]::new));

            assertThat(balance).isEqualTo(17L);
        }
    }
}
