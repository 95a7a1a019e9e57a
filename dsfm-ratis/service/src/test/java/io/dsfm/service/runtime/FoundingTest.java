package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.proto.Calls;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Migration;
import io.dsfm.service.MigrationContext;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.fixture.Branches;
import io.dsfm.service.fixture.BranchesProto;
import io.dsfm.service.fixture.BranchesProto.Account;
import io.dsfm.service.fixture.BranchesProto.CreateRequest;
import io.dsfm.service.fixture.BranchesProto.CreditRequest;
import io.dsfm.service.fixture.BranchesProto.GetRequest;
import io.dsfm.service.fixture.BranchesProto.NoteReply;
import io.dsfm.service.fixture.BranchesProto.NoteRequest;
import io.dsfm.service.fixture.BranchesProto.OpenRequest;
import io.dsfm.service.fixture.BranchesProto.Summary;
import io.dsfm.service.fixture.BranchesProto.SummaryRequest;
import io.dsfm.service.fixture.BranchesProto.TransferRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.ShardHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A shard's founding, keys and ids. The messages are those of calls.proto's generated code. */
final class FoundingTest {

    private static final List<String> SHARDS = List.of("a", "b", "c");
    private static final List<String> IDS = List.of("id-a", "id-b", "id-c");

    // The shards of these keys are in the manual.
    private static final long OF_A = 0;
    private static final long OF_B = 1;
    private static final long OF_C = 42;

    private final Driver shard = Driver.of(Branches.class, "heap");

    @Test
    void anUnfoundedServiceOwnsEveryKeyAndDescribesItsRoutes() throws IOException {
        assertThat(describe(shard).getHasRows()).isFalse();
        for (long key : List.of(OF_A, OF_B, OF_C)) {
            assertThat(openAccount(shard, key).code()).isNull();
        }

        Calls.Description description = describe(shard);
        assertThat(description.hasFounded()).isFalse();
        assertThat(description.getHasRows()).isTrue();
        assertThat(description.getRoutesList())
                .extracting(route -> route.getMethod() + " " + route.getFieldName() + " " + route.getFieldNumber() + " "
                        + route.getFieldType())
                .containsExactly(
                        "Open id 1 3",
                        "Create owner 1 9",
                        "Transfer from 1 3",
                        "Credit to 1 3",
                        "Report  0 0",
                        "Summarize  0 0",
                        "Get id 1 3");
        assertThat(shardName(shard)).isEmpty();
    }

    @Test
    void aShardRejectsEverythingUntilItIsOpen() throws IOException {
        found(shard, "b", SHARDS);

        assertThat(openAccount(shard, OF_B).message()).contains("waits for the other shards");
        assertThat(get(shard, OF_B).code()).isEqualTo(Code.FAILED_PRECONDITION);
        assertThat(open(shard, List.of("id-a", "other", "id-c")).message()).contains("with id-b for b");
        assertThat(open(shard, List.of("id-a")).code()).isEqualTo(Code.INVALID_ARGUMENT);

        open(shard, IDS);
        open(shard, List.of("later", "id-b", "later"));

        assertThat(describe(shard).getGroupIdsList()).isEqualTo(IDS);
        assertThat(openAccount(shard, OF_B).code()).isNull();
        assertThat(shardName(shard)).isEqualTo("b");
    }

    @Test
    void aShardRecordsIdsOnceAndOpensWithNoOthers() throws IOException {
        List<String> others = List.of("twin", "id-b", "id-c");
        found(shard, "b", SHARDS);
        for (List<String> ids : List.of(List.of("id-a", "twin", "id-c"), IDS, others)) {
            submit(
                    shard,
                    "$Found",
                    message("b", SHARDS).toBuilder().addAllGroupIds(ids).build().toByteArray());
        }

        assertThat(describe(shard).getFounded().getGroupIdsList()).isEqualTo(IDS);
        assertThat(openAccount(shard, OF_B).message()).contains("waits for the other shards");
        assertThat(open(shard, others).code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(open(shard, IDS).code()).isNull();
        assertThat(openAccount(shard, OF_B).code()).isNull();
    }

    @Test
    void aShardRejectsTheKeysOfOthersInCommandsQueriesAndCalls() throws IOException {
        start(shard);

        assertThat(openAccount(shard, OF_C).message())
                .startsWith("the key belongs to another shard: method=Open, key=id, owner=c, shard=b");
        assertThat(get(shard, OF_A).message()).contains("owner=a");
        assertThat(get(shard, OF_B).code()).isEqualTo(Code.NOT_FOUND);

        Calls.Call.Builder call =
                Calls.Call.newBuilder().setFrom("a").setTo("b").setSenderHistory(5);
        call.setReceiverHistory(receipt(call).getReceiverHistory());
        call.getItemBuilder().setStream(5).setNumber(1).setMethod("Open"); // whose absent key is 0
        assertThat(receipt(call).getOutcome().getMessage()).contains("owner=a");
        assertThat(describe(shard).getFounded().getShardsList()).isEqualTo(SHARDS);
    }

    @Test
    void aGroupIsFoundedOnceAndBecomesAShardOnlyWithKeysAndWithoutRows() throws IOException {
        Driver withRows = Driver.of(Branches.class, "heap");
        openAccount(withRows, OF_B);
        Driver withCalls = Driver.of(Branches.class, "heap");
        withCalls.submit("Report", NoteRequest.getDefaultInstance());
        for (Driver refusing : List.of(withRows, withCalls, Driver.of(Ledger.class, "heap"))) {
            long digest = refusing.digest();
            assertThat(found(refusing, "b", SHARDS).code()).isNull();
            assertThat(refusing.digest()).isEqualTo(digest);
            assertThat(open(refusing, IDS).code()).isEqualTo(Code.FAILED_PRECONDITION);
        }
        assertThat(found(shard, "d", SHARDS).code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(found(shard, "b", List.of("a", "b", "a")).code()).isEqualTo(Code.INVALID_ARGUMENT);

        found(shard, "b", SHARDS);
        found(shard, "a", List.of("a", "b"));

        assertThat(describe(shard).getFounded()).isEqualTo(message("b", SHARDS));
    }

    /** These rows are in snapshots, so a change needs a migration. */
    @Test
    void theStoredRowsArePinned() {
        Driver audit = Driver.of(KeyedAudit.class, "heap");
        start(audit);

        assertThat(((ServiceMachine) audit.machine).sharedState().summary().rowCounts())
                .containsOnlyKeys("$founding", "$key:Note=1", "$timer:$needs-a-newer-dsfm-service");
        assertThat(audit.digest()).isEqualTo(-2072922127381126180L);
    }

    @Test
    void aRollbackForgetsTheFounding() throws IOException {
        shard.revertible().mark(1);
        start(shard);
        assertThat(shardName(shard)).isEqualTo("b");

        shard.revertible().revertTo(1);
        found(shard, "c", SHARDS);

        assertThat(describe(shard).getFounded().getName()).isEqualTo("c");
    }

    @Test
    void aTransferIsSentOnlyIfAnotherShardOwnsTheCredit() throws IOException {
        start(shard);
        openAccount(shard, OF_B);
        TransferRequest.Builder transfer = TransferRequest.newBuilder().setFrom(OF_B);

        assertThat(shard.submit("Transfer", transfer.setTo(OF_B).build()).events)
                .hasSize(1);
        assertThat(shard.submit("Transfer", transfer.setTo(OF_C).build()).events)
                .isEmpty();

        assertThat(Calls.Pairs.parseFrom(query(shard, "$Outbox")).getPairsList())
                .extracting(pair -> pair.getPeer() + " " + pair.getPendingCalls())
                .containsExactly("c 1");
    }

    @Test
    void aShardTakesOnlyItsOwnIdsInHandlersInMigrationsAndAfterARestore() throws IOException {
        start(shard);
        long[] own = LongStream.range(1, 100)
                .filter(id -> ShardHash.ofInteger(id, 3) == 1)
                .toArray();
        assertThat(List.of(create(shard), create(shard))).containsExactly(own[0], own[1]);

        Driver next = Driver.of(Migrating.class, "heap");
        next.takeOver(1, shard);
        assertThat(get(next, own[2]).code()).isNull();
        assertThat(create(next)).isEqualTo(own[3]);

        next.machine.onHistoryLost(1_000_000);
        List<Long> later = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            later.add(create(next));
        }
        assertThat(later).allMatch(id -> id > 1_000_000 && ShardHash.ofInteger(id, 3) == 1);
    }

    @Test
    void aShardRefusesAVersionThatChangesOrDropsAKey() throws IOException {
        Driver unsharded = Driver.of(Branches.class, "heap");
        Driver.of(Rekeyed.class, "heap").takeOver(1, unsharded);
        start(shard);

        assertThatThrownBy(() -> Driver.of(Rekeyed.class, "heap").plan(1, shard))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("method=Credit, key=field number 2, accepted: field number 1")
                .hasMessageContaining("method=Get, key=NONE, accepted: field number 1");
        assertThatThrownBy(() -> Driver.of(Rekeyed.class, "heap").restore(1, shard.snapshot()))
                .hasMessageContaining("changes a @ShardKey");

        Driver audit = Driver.of(KeyedAudit.class, "heap");
        start(audit);
        assertThatThrownBy(() -> Driver.of(KeylessAudit.class, "heap").plan(1, audit))
                .hasMessageContaining("this version has no @ShardKey");
    }

    @Test
    void aShardRemembersTheKeyOfAMethodThatALaterVersionHasAdded() throws IOException {
        Driver first = Driver.of(KeyedAudit.class, "heap");
        start(first);
        Driver second = Driver.of(Migrating.class, "heap");
        second.takeOver(1, first);

        assertThatThrownBy(() -> Driver.of(Rekeyed.class, "heap").plan(2, second))
                .hasMessageContaining("method=Credit");
    }

    @Test
    void everyMistakeInTheKeysIsListed() {
        assertThatThrownBy(() -> Services.variants(Mistaken.class))
                .hasMessageContaining("rpc Create has an invalid @ShardKey: field='tags', accepted: [owner, photo]")
                .hasMessageContaining("rpc Get has an invalid @ShardKey: field='Id', accepted: [id]")
                .hasMessageContaining("these have none: [Open]")
                .hasMessageContaining("handles no rpc: helper");
    }

    @Test
    void aMethodWithoutAKeyCannotBeSentWithoutAShardsName() {
        Driver.Output output = Driver.of(Rekeyed.class, "heap").submit("Create", CreateRequest.getDefaultInstance());

        assertThat(output.failure).hasMessageContaining("the method has no shard key: method=Summarize");
    }

    private static void start(Driver driver) {
        found(driver, "b", SHARDS);
        assertThat(open(driver, IDS).code()).isNull();
    }

    private static Calls.Found message(String name, List<String> shards) {
        return Calls.Found.newBuilder()
                .setName(name)
                .setGroupId("id-" + name)
                .addAllShards(shards)
                .build();
    }

    private static Reply found(Driver driver, String name, List<String> shards) {
        return submit(driver, "$Found", message(name, shards).toByteArray());
    }

    private static Reply open(Driver driver, List<String> ids) {
        return submit(
                driver,
                "$Open",
                Calls.Open.newBuilder().addAllGroupIds(ids).build().toByteArray());
    }

    private Calls.Receipt receipt(Calls.Call.Builder call) throws IOException {
        return Calls.Receipt.parseFrom(
                submit(shard, "$Call", call.build().toByteArray()).response());
    }

    private static Calls.Description describe(Driver driver) throws IOException {
        return Calls.Description.parseFrom(query(driver, "$Describe"));
    }

    private static Reply submit(Driver driver, String name, byte[] body) {
        return driver.submit(new Envelope(name, body).encode()).reply();
    }

    private static byte[] query(Driver driver, String name) {
        byte[] answer = driver.machine.query(ByteBuffer.wrap(new Envelope(name, new byte[0]).encode()));
        return Reply.decode(ByteBuffer.wrap(answer)).response();
    }

    private static Reply openAccount(Driver driver, long id) {
        return driver.submit("Open", OpenRequest.newBuilder().setId(id).build()).reply();
    }

    private static Reply get(Driver driver, long id) {
        return driver.query("Get", GetRequest.newBuilder().setId(id).build());
    }

    private static String shardName(Driver driver) throws IOException {
        return Summary.parseFrom(driver.query("Summarize", SummaryRequest.getDefaultInstance())
                        .response())
                .getShard();
    }

    private static long create(Driver driver) throws IOException {
        CreateRequest request = CreateRequest.newBuilder().setOwner("carol").build(); // a key of shard b
        return Account.parseFrom(driver.submit("Create", request).reply().response())
                .getId();
    }

    @Service(application = "branches", version = 2, proto = BranchesProto.class, name = "Branches")
    public static final class Migrating extends Branches {
        public Migrating(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion, MigrationContext context) {
            accounts.put(context.nextId(), Account.getDefaultInstance());
        }
    }

    @Service(application = "branches", version = 3, proto = BranchesProto.class, name = "Branches")
    public static final class Rekeyed extends Branches {
        public Rekeyed(State state) {
            super(state);
        }

        @Override
        @ShardKey("from")
        public Account credit(CreditRequest request, Context context) {
            return super.credit(request, context);
        }

        @Override
        @ShardKey(ShardKey.NONE)
        public Account get(GetRequest request) {
            return super.get(request);
        }

        @Override
        @ShardKey("owner")
        public Account create(CreateRequest request, Context context) {
            context.send("Summarize", SummaryRequest.getDefaultInstance());
            return Account.getDefaultInstance();
        }
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Branches")
    public static final class Mistaken extends Branches {
        public Mistaken(State state) {
            super(state);
        }

        @Override
        public Account open(OpenRequest request) {
            return super.open(request);
        }

        @Override
        @ShardKey("tags")
        public Account create(CreateRequest request, Context context) {
            return super.create(request, context);
        }

        @Override
        @ShardKey("Id")
        public Account get(GetRequest request) {
            return super.get(request);
        }

        @ShardKey("id")
        public void helper() {}
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Audit")
    public static final class KeyedAudit {
        public KeyedAudit(State state) {}

        @ShardKey("text")
        public NoteReply note(NoteRequest request) {
            return NoteReply.getDefaultInstance();
        }
    }

    @Service(application = "branches", version = 2, proto = BranchesProto.class, name = "Audit")
    public static final class KeylessAudit {
        public KeylessAudit(State state) {}

        public NoteReply note(NoteRequest request) {
            return NoteReply.getDefaultInstance();
        }
    }
}
