package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.LockerNodes.call;
import static io.dsfm.ratis.api.LockerNodes.map;
import static io.dsfm.ratis.api.LockerNodes.row;
import static io.dsfm.ratis.api.LockerNodes.store;
import static io.dsfm.ratis.api.LockerNodes.text;
import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.service.wire.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Who may use a service's reserved names, call as a group, or vouch for a caller, on real nodes. The shards {@code a} and {@code
 * b} have certificates and permissions, and the group {@code plain} has neither.
 */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GroupAccessTest {

    private static final Empty EMPTY = Empty.getDefaultInstance();
    private static final List<String> OF_OWN_NODES = List.of("$Found", "$Open", "$Reply");
    private static final Duration BRIEF = Duration.ofMillis(200);
    private static final String SECURE = """
        tls: {certificate: '%s', key: '%s', trust: '%s', client-certificates: required}
        permissions:
          - {name: ann, may: [submit, query]}
          - {name: ops, may: [submit, administer, inspect]}
          - {name: 'dsfm:a', may: [submit], methods: [Wipe]}
          - {name: 'dsfm:shop', may: [submit]}
        """;

    private LockerNodes nodes;
    private Certificates certificates;
    private NodeConfig a;
    private NodeConfig b;
    private NodeConfig plain;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        nodes = new LockerNodes(directory);
        certificates = Certificates.in(directory.resolve("tls"));
        certificates.client("ann");
        certificates.client("ops");
        certificates.make("impostor", List.of("uri:dsfm:a"), 0, 1);
        certificates.make("shop", List.of("uri:dsfm:shop/n0"), 0, 1);
        a = secure("a");
        b = secure("b");
        plain = nodes.group("plain", 1, "api: 127.0.0.1:" + FreePorts.find(1).get(0) + "\n")
                .get(0);
        nodes.start(a, map(a, b));
        nodes.start(b, map(a, b));
        nodes.start(plain, null);
    }

    private NodeConfig secure(String group) throws Exception {
        certificates.make(group, List.of("uri:dsfm:" + group + "/n0", "ip:127.0.0.1"), 0, 1);
        String settings =
                SECURE.formatted(certificates.certificate(group), certificates.key(group), certificates.trust());
        return nodes.group(group, 1, settings).get(0);
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void noClientSubmitsTheInputsOfAGroupsOwnNodes() throws Exception {
        for (GroupClient client : List.of(nodes.client(plain), as("ops", b), as("a", b), as("b", b))) {
            for (String name : OF_OWN_NODES) {
                assertRefused(client.submit(call(name, EMPTY)), "only the group's own nodes");
                assertRefused(client.query(call(name, EMPTY)), "the name is reserved");
            }
            // An unknown field and a padded tag come before the name, $Found.
            assertRefused(client.submit(HexFormat.of().parseHex("18018a000624466f756e64")), "own nodes");
            assertRefused(client.submit(call("$Next", EMPTY)), "the name is reserved");
            assertRefused(client.submit(call("$Reply", EMPTY), vouching("shard ann")), "own nodes");
        }
        GroupClient guessing = nodes.client(plain);
        guessing.ready().join();
        SubmitOptions guessed = vouching("guess!").withDeadline(BRIEF);
        assertThatThrownBy(guessing.submit(call("$Found", EMPTY), guessed)::join)
                .hasMessageContaining("deadline");
    }

    @Test
    void theApiPortForwardsNoReservedName() throws Exception {
        try (Stub stub = new Stub(plain.api().address())) {
            BytesValue request = BytesValue.of(ByteString.copyFrom(call("$Continue", EMPTY)));
            assertThat(stub.call("dsfm.v1.Group/Submit", request).end()).startsWith("PERMISSION_DENIED");
        }
    }

    @Test
    void operatorsNeedTheirRightsAndEverybodyGetsTheDescription() throws Exception {
        assertThat(as("impostor", b).query(call("$Describe", EMPTY)).join()).isNotEmpty();
        assertRefused(as("ann", b).query(call("$Outbox", EMPTY)), "the right 'inspect' is missing");
        GroupClient ops = as("ops", b);
        assertThat(ops.query(call("$Outbox", EMPTY)).join()).isNotEmpty();
        for (String name : List.of("$Continue", "$Resolve")) {
            assertRefused(as("ann", b).submit(call(name, EMPTY)), "the right 'administer' is missing");
            assertThat(ops.submit(call(name, EMPTY)).join().sequence()).isPositive();
        }
    }

    @Test
    void aMethodIsReservedForTheGroupThatAPermissionNames() throws Exception {
        String target = nodes.key(1, "");
        GroupClient atA = as("ann", a);
        GroupClient atB = as("ann", b);

        store(atA, nodes.key(0, ">" + target)).join();

        eventually("the reply arrives", () -> row(atA, "reply " + target).equals("OK;"));
        assertThat(row(atB, target)).isEqualTo("wiped by dsfm:a;");
        assertRefused(atB.submit(call("Wipe", target)), "method=Wipe, name=ann");
        assertRefused(as("a", b).submit(call("Wipe", target)), "the right 'submit' is missing");
        assertRefused(as("impostor", b).submit(call("Wipe", target)), "cannot have the name of a group");
    }

    @Test
    void aDeniedCallIsRejectedOnceAndHoldsUpNoLaterOne() throws Exception {
        GroupClient atB = as("ann", b);
        List<String> targets = List.of(nodes.key(0, ""), nodes.key(1, ""), nodes.key(0, ""), nodes.key(1, ""));

        targets.forEach(target -> store(atB, nodes.key(1, ">" + target)).join());

        for (String target : targets) {
            eventually("the reply arrives", () -> !row(atB, "reply " + target).isEmpty());
        }
        GroupClient atA = as("ann", a);
        for (String target : targets) {
            assertThat(row(atB, "reply " + target)).isEqualTo("PERMISSION_DENIED;");
            assertThat(row(atA, target) + row(atB, target)).isEmpty();
        }
    }

    @Test
    void aCallMustComeFromTheGroupThatItNames() throws Exception {
        GroupClient shop = as("shop", b);
        assertRefused(as("ann", b).submit(call("$Call", from("a", "Wipe").build())), "name=ann, accepted: dsfm:a/NODE");
        assertRefused(shop.submit(call("$Call", from("a", "Wipe").build())), "accepted: dsfm:a/NODE");
        assertRefused(
                shop.submit(call("$Call", from("a", "Wipe").setFromGroup("shop").build())), "group=shop, accepted: a");
        assertThat(shop.submit(call("$Call", from("shop", "Store").build()))
                        .join()
                        .sequence())
                .isPositive();

        GroupClient anybody = nodes.client(plain);
        assertRefused(anybody.submit(call("$Call", from("plain", "Store").build())), "only the group's own nodes");
        assertRefused(
                anybody.submit(call(
                        "$Call", from("shop", "Store").setFromGroup("drill").build())),
                "group=drill");
        assertThat(anybody.submit(call("$Call", from("shop", "Store").build()))
                        .join()
                        .sequence())
                .isPositive();
    }

    @Test
    void aCallCannotHideItsMethod() throws Exception {
        GroupClient shop = as("shop", b);
        for (String method : List.of("Wipe", "Read", "$Open")) {
            assertThatThrownBy(shop.submit(call("$Call", from("shop", method).build()))::join)
                    .hasCauseInstanceOf(NotPermittedException.class);
        }
        ByteString twice = from("shop", "Wipe")
                .build()
                .toByteString()
                .concat(from("shop", "Store").build().toByteString());
        assertRefused(shop.submit(new Envelope("$Call", twice.toByteArray()).encode()), "malformed call");
        Calls.Call.Builder disguised = from("shop", "Wipe");
        disguised
                .getItemBuilder()
                .clearNumber()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                Calls.Item.NUMBER_FIELD_NUMBER,
                                UnknownFieldSet.Field.newBuilder().addFixed64(1).build())
                        .build());
        assertRefused(shop.submit(call("$Call", disguised.build())), "malformed call");
    }

    @Test
    void onlyAShardVouchesForACallerWhoKeepsItsPermissionsAndKeys() throws Exception {
        GroupClient shard = as("a", b);
        String key = nodes.key(1, "");
        SubmitOptions forAnn = vouching("shard ann");
        SubmitOptions withKey = forAnn.withIdempotencyKey("once").withCaller("ann");

        assertRefused(shard.submit(call("Wipe", key), forAnn), "method=Wipe, name=ann");
        assertRefused(shard.submit(call("Store", key), vouching("shard bob")), "the right 'submit' is missing");
        assertRefused(shard.submit(call("Wipe", key), vouching("shard dsfm:a")), "the name of a group");
        assertRefused(shard.query(call("Read", key), Stub.TIMEOUT, "shard ops"), "the right 'query' is missing");
        assertRefused(shard.query(call("Read", key)), "the right 'query' is missing");
        assertRefused(shard.query(call("$Outbox", EMPTY), Stub.TIMEOUT, "shard ops"), "own nodes");
        Result first = shard.submit(call("Store", key), withKey).join();
        Result retry = as("ann", b)
                .submit(call("Store", key), SubmitOptions.DEFAULT.withIdempotencyKey("once"))
                .join();
        assertThat(retry.sequence()).isEqualTo(first.sequence());

        for (String other : List.of("shop", "ops")) {
            GroupClient client = as(other, b);
            client.ready().join();
            assertThatThrownBy(client.submit(call("Store", key), forAnn.withDeadline(BRIEF))::join)
                    .hasMessageContaining("deadline");
        }
        assertThat(text(shard.query(call("Read", key), Stub.TIMEOUT, "shard ann")
                        .join()))
                .isEqualTo("stored by ann;");
    }

    @Test
    void aFullHeapHoldsUpCallsButNotTheirReplies() throws Exception {
        NodeConfig sender = nodes.group("sender");
        NodeConfig receiver = nodes.group("receiver");
        DsfmNode sending = nodes.start(sender, map(sender, receiver));
        DsfmNode receiving = nodes.start(receiver, map(sender, receiver));
        GroupClient atSender = nodes.client(sender);
        GroupClient atReceiver = nodes.client(receiver);
        String target = nodes.key(1, "");
        assertThat(row(atReceiver, target)).isEmpty();
        fill(receiving);
        store(atSender, nodes.key(0, ">" + target)).join();
        fill(sending);

        Calls.Call.Builder greeting = from("shop", "");
        greeting.getItemBuilder().clearNumber();
        assertThat(atReceiver.submit(call("$Call", greeting.build())).join().sequence())
                .isPositive();
        assertThatThrownBy(atReceiver.submit(call("$Call", from("shop", "Store").build()), BRIEF)::join)
                .hasCauseInstanceOf(GroupClientException.class);
        assertThat(row(atReceiver, target)).isEmpty();

        receiving.watchHeap(() -> new HeapUsage(Pressure.HIGH, 80, 512));
        eventually("the reply arrives", () -> row(atSender, "reply " + target).equals("OK;"));
    }

    private static void fill(DsfmNode node) throws InterruptedException {
        node.watchHeap(() -> new HeapUsage(Pressure.FULL, 86, 512));
        NodeConfig config = node.config();
        try (NodeClient admin = NodeClient.connect(config.self().clientAddress(), config.group(), Stub.TIMEOUT)) {
            eventually(
                    "the heap is full",
                    () -> admin.status().join().getWarningsList().stream()
                            .anyMatch(text -> text.contains("commands are refused")));
        }
    }

    /** Returns a call to no group, which is therefore harmless once it is admitted. */
    private static Calls.Call.Builder from(String group, String method) {
        return Calls.Call.newBuilder()
                .setFrom(group)
                .setTo("nobody")
                .setSenderHistory(1)
                .setItem(Calls.Item.newBuilder()
                        .setStream(1)
                        .setNumber(1)
                        .setMethod(method)
                        .setRequest(StringValue.of("k").toByteString()));
    }

    private static SubmitOptions vouching(String voucher) {
        return new SubmitOptions(null, null, null, "", voucher);
    }

    private GroupClient as(String name, NodeConfig group) throws Exception {
        return nodes.client(
                group,
                ClientTls.builder(certificates.trust())
                        .certificate(certificates.certificate(name))
                        .key(certificates.key(name))
                        .build());
    }

    private static void assertRefused(CompletableFuture<?> request, String message) {
        assertThatThrownBy(request::join).hasMessageContaining(message);
    }
}
