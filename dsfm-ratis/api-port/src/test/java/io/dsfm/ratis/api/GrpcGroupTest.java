package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.TIMEOUT;
import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dsfm.ratis.api.Stub.Call;
import io.dsfm.ratis.api.v1.CloseViewRequest;
import io.dsfm.ratis.api.v1.ListTablesRequest;
import io.dsfm.ratis.api.v1.ListTablesResponse;
import io.dsfm.ratis.api.v1.Position;
import io.dsfm.ratis.api.v1.QueryRequest;
import io.dsfm.ratis.api.v1.QueryResponse;
import io.dsfm.ratis.api.v1.ReadTableRequest;
import io.dsfm.ratis.api.v1.ReadTableResponse;
import io.dsfm.ratis.api.v1.Result;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.api.v1.SubmitResponse;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.api.v1.SubscribeResponse;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.OpenReply;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.service.fixture.Transferred;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.grpc.Status.Code;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A grpc-java client calls a ledger on three nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GrpcGroupTest {

    private static final String OPEN = "fixture.Ledger/Open";
    private static final String TRANSFER = "fixture.Ledger/Transfer";
    private static final String GET = "fixture.Ledger/GetAccount";
    private static final String READ = "dsfm.v1.Group/ReadTable";
    private static final String KEY = "idempotency-key";

    private final List<DsfmNode> nodes = new ArrayList<>();
    private final List<Stub> stubs = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        for (NodeConfig config : LedgerNodes.configs(directory, 3)) {
            nodes.add(start(config));
            stubs.add(new Stub(config.api().address()));
        }
    }

    private static DsfmNode start(NodeConfig config) throws Exception {
        return DsfmNode.start(config, new StateMachineCatalog(List.of(LedgerNodes.LEDGER)));
    }

    @AfterAll
    void stop() {
        stubs.forEach(Stub::close);
        nodes.parallelStream().forEach(DsfmNode::close);
    }

    @Test
    void everyNodeExecutesCommandsAndAnswersQueries() throws Exception {
        long from = open(100);
        long to = open(0);
        for (int i = 0; i < 3; i++) {
            Call sent = stubs.get(i).call(TRANSFER, transfer(from, to, 5), "dsfm-release", "committed");
            assertThat(sent.end()).isEqualTo("OK executed");
            assertThat(sent.header("dsfm-sequence"))
                    .isEqualTo(sent.trailer("dsfm-sequence"))
                    .isNotNull();

            Call asked = stubs.get((i + 1) % 3).call(GET, account(to));
            assertThat(asked.next(Account.parser()).getCents()).isEqualTo(5L * (i + 1));
            assertThat(asked.trailer("dsfm-sequence")).isNull();
        }
    }

    @Test
    void aRejectionKeepsItsCodeAndMessageAndHasASequence() {
        Call call =
                stubs.get(0).call(OPEN, OpenRequest.newBuilder().setCents(-1).build());

        assertThat(call.end()).isEqualTo("INVALID_ARGUMENT executed");
        assertThat(call.status().getDescription()).isEqualTo("opening balance out of range");
        assertThat(call.sequence()).isPositive();
        assertThat(stubs.get(1).call(GET, account(-1)).end()).isEqualTo("NOT_FOUND executed");
    }

    @Test
    void aRetryThroughAnotherNodeInAnotherEncodingGetsTheFirstReply() throws Exception {
        OpenRequest.Builder request = OpenRequest.newBuilder().setOwner("ann");
        Call first = stubs.get(0)
                .call(
                        OPEN,
                        request.clone().putLabels("a", "1").putLabels("b", "2").build(),
                        KEY,
                        "k1");
        OpenReply reply = first.next(OpenReply.parser());

        Call retry = stubs.get(1)
                .call(
                        OPEN,
                        request.clone().putLabels("b", "2").putLabels("a", "1").build(),
                        KEY,
                        "\"k1\"");
        Call other = stubs.get(2).call(OPEN, request.build(), KEY, "k1");

        assertThat(retry.next(OpenReply.parser())).isEqualTo(reply);
        assertThat(retry.sequence()).isEqualTo(first.sequence());
        assertThat(other.end()).isEqualTo("INVALID_ARGUMENT not-executed");
    }

    @Test
    void aViewIgnoresLaterCallsOnEveryNodeAndTheStreamContinuesIt() throws Exception {
        long from = open(9);
        long to = open(0);
        ListTablesResponse view = stubs.get(0)
                .call(
                        "dsfm.v1.Group/ListTables",
                        ListTablesRequest.newBuilder().setOpenView(true).build())
                .next(ListTablesResponse.parser());
        long later = stubs.get(0).call(TRANSFER, transfer(from, to, 2)).sequence();
        var read = ReadTableRequest.newBuilder().setTable("accounts").setView(view.getView());
        read.getKeyBuilder().setNumberValue((double) from);

        for (Stub stub : stubs) {
            var page = stub.call(READ, read.build()).next(ReadTableResponse.parser());
            assertThat(page.getRows(0).getRow().unpack(Account.class).getCents())
                    .isEqualTo(9);
            assertThat(page.getNextPageToken()).isEmpty();
        }
        assertThat(results(subscribe(1, SubscribeRequest.newBuilder().setAfter(view.getPosition())), 1)
                        .get(0)
                        .getSequence())
                .isEqualTo(later);

        read.getKeyBuilder().setNumberValue(0x1p53);
        assertThat(stubs.get(0).call(READ, read.build()).end()).startsWith("INVALID_ARGUMENT");
        var first = stubs.get(0).call(READ, read.clearKey().setLimit(1).build()).next(ReadTableResponse.parser());
        var second = stubs.get(1)
                .call(READ, read.setPageToken(first.getNextPageToken()).build())
                .next(ReadTableResponse.parser());
        assertThat(second.getRows(0).getKey().getNumberValue())
                .isGreaterThan(first.getRows(0).getKey().getNumberValue());

        stubs.get(2)
                .call(
                        "dsfm.v1.Group/CloseView",
                        CloseViewRequest.newBuilder().setView(view.getView()).build())
                .status();
        assertThat(stubs.get(0).call(READ, read.build()).end()).startsWith("ABORTED");
    }

    @Test
    void theGenericServicePassesBytes() throws Exception {
        long from = open(9);
        ByteString input = envelope("Transfer", transfer(from, open(0), 2));

        Call call = stubs.get(0)
                .call(
                        "dsfm.v1.Group/Submit",
                        SubmitRequest.newBuilder().setInput(input).build());
        SubmitResponse submitted = call.next(SubmitResponse.parser());
        QueryResponse answered = stubs.get(1)
                .call(
                        "dsfm.v1.Group/Query",
                        QueryRequest.newBuilder()
                                .setQuery(envelope("GetAccount", account(from)))
                                .build())
                .next(QueryResponse.parser());

        assertThat(submitted.getSequence()).isEqualTo(call.sequence());
        assertThat(submitted.getEvents(0).getType()).isEqualTo(Envelope.eventType("fixture.Transferred"));
        byte[] account =
                Reply.decode(answered.getAnswer().asReadOnlyByteBuffer()).response();
        assertThat(Account.parseFrom(account).getCents()).isEqualTo(7);
    }

    @Test
    void callsInFlightDuringAFailoverAreExecutedOnce() throws Exception {
        long from = open(1_000_000);
        long to = open(0);
        eventually("every node can vote", () -> nodes.stream().allMatch(DsfmNode::isReady));
        eventually("a leader", () -> nodes.stream().anyMatch(DsfmNode::isLeaderReady));
        int leader = IntStream.range(0, 3)
                .filter(i -> nodes.get(i).isLeaderReady())
                .findFirst()
                .orElse(0);
        DsfmNode lost = nodes.get(leader);
        Stub stub = stubs.get((leader + 1) % 3);

        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            calls.add(stub.call(TRANSFER, transfer(from, to, 1)));
            if (i == 200) {
                calls.get(0).status();
                lost.fail("injected", new IllegalStateException("injected"));
                lost.close();
            }
        }
        List<String> ends = calls.stream().map(Call::end).distinct().toList();
        long cents = stub.call(GET, account(to)).next(Account.parser()).getCents();
        nodes.set(leader, start(lost.config()));
        stubs.set(leader, new Stub(lost.config().api().address())).close();

        assertThat(ends).containsExactly("OK executed");
        assertThat(cents).isEqualTo(400);
    }

    @Test
    void thePortOpensANewSessionWhenItHasLostItsOwn() throws Exception {
        Stub stub = stubs.get(0);
        long sequence = stub.call(OPEN, OpenRequest.getDefaultInstance()).sequence();
        long session = results(subscribe(0, SubscribeRequest.newBuilder().setFromSequence(sequence)), 1)
                .get(0)
                .getClientId();
        ClientOptions same = ClientOptions.builder(
                        List.of(nodes.get(0).config().self().clientAddress()))
                .clientId(session)
                .deadline(TIMEOUT)
                .build();
        try (GroupClient successor = GroupClient.connect(same)) {
            successor.ready().join();

            assertThat(stub.call(OPEN, OpenRequest.getDefaultInstance()).end()).isIn("UNKNOWN unknown", "OK executed");
            assertThat(stub.call(OPEN, OpenRequest.getDefaultInstance()).end()).isEqualTo("OK executed");
        }
    }

    @Test
    void aFilteredStreamResumesOnAnotherNodeAtItsPosition() throws Exception {
        SubscribeRequest.Builder transfers = SubscribeRequest.newBuilder().addEventNames("fixture.Transferred");
        long from = open(10);
        long first = stubs.get(0).call(TRANSFER, transfer(from, open(0), 1)).sequence();
        long to = open(0);
        Call stream = subscribe(0, transfers.clone().setFromSequence(first));
        List<Result> before = new ArrayList<>();
        Position position = Position.getDefaultInstance();
        while (position.getSequence()
                <= first) { // the last result has no event, and advances the position all the same
            SubscribeResponse response = stream.next(SubscribeResponse.parser());
            before.addAll(response.getResultsList());
            position = response.getPosition();
        }
        stream.grpc.cancel("done", null);

        stubs.get(0).call(TRANSFER, transfer(from, to, 2)).status();
        Result resumed = results(subscribe(1, transfers.setAfter(position)), 1).get(0);

        assertThat(before).extracting(Result::getSequence).containsExactly(first);
        assertThat(position.getGroupId()).hasSize(16);
        assertThat(position.hasChainDigest()).isTrue();
        assertThat(resumed.getEvents(0).getMessage().unpack(Transferred.class).getCents())
                .isEqualTo(2);

        Position.Builder otherDigest = position.toBuilder().setChainDigest(position.getChainDigest() + 1);
        Position.Builder otherGroup = position.toBuilder().setGroupId("0123456789abcdef");
        for (Position.Builder foreign : List.of(otherDigest, otherGroup)) {
            Call refused = subscribe(2, SubscribeRequest.newBuilder().setAfter(foreign));
            assertThat(rest(refused)).isEmpty();
            assertThat(refused.status().getCode()).isEqualTo(Code.FAILED_PRECONDITION);
        }
    }

    @Test
    void aSubscriberThatStopsReadingIsEndedAndCanResumeWhileResultsAreRetained() throws Exception {
        int count = 6_000;
        TransferRequest request = transfer(open(1_000_000), open(0), 1);
        long first = stubs.get(0).call(TRANSFER, request).sequence();
        repeat(request, count - 1);
        try (Stub reader = new Stub(nodes.get(1).config().api().address())) {
            Call slow = reader.call(
                    "dsfm.v1.Group/Subscribe",
                    SubscribeRequest.newBuilder().setFromSequence(first).build());
            List<Result> all =
                    new ArrayList<>(slow.next(SubscribeResponse.parser()).getResultsList());
            eventually("the node has given up", () -> nodes.stream().noneMatch(GrpcGroupTest::hasSubscribers));

            all.addAll(rest(slow));
            assertThat(slow.status().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
            assertThat(all).hasSizeLessThan(count);
            while (all.size() < count) { // a loaded machine may make this reader too slow as well
                Call resumed = subscribe(2, SubscribeRequest.newBuilder().setFromSequence(first + all.size()));
                all.addAll(results(resumed, count - all.size()));
            }
            assertThat(all.stream().map(Result::getSequence).toList())
                    .isEqualTo(LongStream.range(first, first + count).boxed().toList());
        }

        repeat(request, LedgerNodes.RESULTS_RETAINED - count + 1);
        SubscribeRequest.Builder tooOld = SubscribeRequest.newBuilder().setFromSequence(first);
        eventually("every node has dropped the result", () -> {
            Call late =
                    stubs.get(0).call("dsfm.v1.Group/Subscribe", tooOld.build().toByteArray(), Duration.ofSeconds(2));
            return late.status().getCode() == Code.OUT_OF_RANGE;
        });
    }

    private void repeat(TransferRequest request, int count) {
        for (int sent = 0; sent < count; sent += 1_000) {
            List<Call> calls = IntStream.range(sent, Math.min(count, sent + 1_000))
                    .mapToObj(i -> stubs.get(0).call(TRANSFER, request))
                    .toList();
            assertThat(calls).extracting(Call::end).containsOnly("OK executed");
        }
    }

    private static boolean hasSubscribers(DsfmNode node) {
        try (NodeClient client = NodeClient.connect(node.config().self().clientAddress(), "test", TIMEOUT)) {
            return client.status().join().getMetricsOrThrow("stream.subscribers") > 0;
        }
    }

    private Call subscribe(int node, SubscribeRequest.Builder request) {
        return stubs.get(node).call("dsfm.v1.Group/Subscribe", request.build());
    }

    private static List<Result> rest(Call stream) throws Exception {
        return results(stream, Integer.MAX_VALUE);
    }

    /** Reads at least this many results, unless the stream ends, and cancels it. */
    private static List<Result> results(Call stream, int count) throws Exception {
        List<Result> results = new ArrayList<>();
        while (results.size() < count) {
            SubscribeResponse response = stream.poll(SubscribeResponse.parser());
            if (response == null) {
                return results;
            }
            results.addAll(response.getResultsList());
        }
        stream.grpc.cancel("done", null);
        return results;
    }

    private long open(long cents) throws Exception {
        return stubs.get(0)
                .call(OPEN, OpenRequest.newBuilder().setCents(cents).build())
                .next(OpenReply.parser())
                .getId();
    }

    private static TransferRequest transfer(long from, long to, long cents) {
        return TransferRequest.newBuilder()
                .setFrom(from)
                .setTo(to)
                .setCents(cents)
                .build();
    }

    private static GetAccountRequest account(long id) {
        return GetAccountRequest.newBuilder().setId(id).build();
    }

    private static ByteString envelope(String method, Message request) {
        return ByteString.copyFrom(new Envelope(method, request.toByteArray()).encode());
    }
}
