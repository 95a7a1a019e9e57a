package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.LockerNodes.entry;
import static io.dsfm.ratis.api.LockerNodes.map;
import static io.dsfm.ratis.api.LockerNodes.row;
import static io.dsfm.ratis.api.LockerNodes.store;
import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.client.ShardLink;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.wire.SocketTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How shards start on real nodes, and that no wrong shard map lets two groups execute the same key. */
@Tag("slow")
@Timeout(300)
final class ShardFoundingTest {

    private static final String ONCE = "stored by ;";
    private static final String FOREIGN = "FAILED_PRECONDITION";

    private LockerNodes nodes;
    private NodeConfig a;
    private NodeConfig b;

    @BeforeEach
    void configure(@TempDir Path directory) throws ConfigException {
        nodes = new LockerNodes(directory);
        a = nodes.group("a");
        b = nodes.group("b");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void embeddedShardsCallEachOther() throws Exception {
        ShardMap map = map(a, b);
        String foreign = nodes.key(1, "");
        try (EmbeddedNode first = embed(a, map);
                EmbeddedNode second = embed(b, map);
                GroupClient toFirst = first.connect();
                GroupClient toSecond = second.connect()) {
            assertThat(store(nodes.client(a), nodes.key(0, ">" + foreign)).join())
                    .isEqualTo(ONCE);

            eventually("the reply", () -> row(toFirst, "reply " + foreign).equals("OK;"));
            assertThat(row(toSecond, foreign)).isEqualTo("wiped by dsfm:a;");
        }
    }

    private static EmbeddedNode embed(NodeConfig config, ShardMap map) throws Exception {
        NodeConfig.Member self = config.self();
        return EmbeddedNode.builder()
                .group(config.group())
                .dataDirectory(config.dataDirectory())
                .member(
                        config.node(),
                        self.raftAddress().toString(),
                        self.clientAddress().toString())
                .variants(LockerNodes.LOCKERS)
                .shards(map)
                .start();
    }

    @Test
    void commandsWaitForAllShardsOnlyAtTheFirstStart() throws Exception {
        List<NodeConfig> members = nodes.group("a", 3, "");
        ShardMap map = map(members.get(0), b);
        GroupClient client = nodes.client(members.get(0));
        CompletableFuture<String> own = store(client, nodes.key(0, ""));
        CompletableFuture<String> foreign = store(client, nodes.key(1, ""));
        List<DsfmNode> first = new ArrayList<>();
        for (NodeConfig member : members) {
            first.add(nodes.start(member, map));
        }

        eventually("a waits for b", () -> first.stream().anyMatch(node -> says(node, "waiting for shard b")));
        eventually("all are ready meanwhile", () -> first.stream().allMatch(DsfmNode::isReady));
        closeLeader(first); // its successor continues the founding
        eventually("a waits again", () -> first.stream().anyMatch(node -> says(node, "waiting for shard b")));
        assertThat(own).isNotDone();

        DsfmNode second = nodes.start(b, map);
        assertThat(own.join()).isEqualTo(ONCE);
        assertThat(foreign.join()).isEqualTo(FOREIGN);
        assertThat(store(nodes.client(b), nodes.key(1, "")).join()).isEqualTo(ONCE);
        eventually("followers know it too", () -> first.stream().noneMatch(node -> says(node, "not open")));

        second.close();
        for (NodeConfig member : members) {
            if (first.stream().noneMatch(node -> node.config().node().equals(member.node()))) {
                first.add(nodes.start(member, map));
            }
        }
        closeLeader(first);
        assertThat(store(client, nodes.key(0, "")).join()).isEqualTo(ONCE);
    }

    @Test
    void anOpenShardStopsWithAnyOtherMapAndKeepsItsData() throws Exception {
        DsfmNode first = nodes.start(a, map(a, b));
        nodes.start(b, map(a, b));
        String key = nodes.key(0, "");
        assertThat(store(nodes.client(a), key).join()).isEqualTo(ONCE);
        first.close();

        assertStops(
                a, map(a, b, nodes.group("c")), "found the shards [a, b, c], but the group was founded as a of [a, b]");
        assertStops(a, map(b, a), "found the shards [b, a]");
        assertStops(a, null, "shards: is missing, but the group was founded as a");

        nodes.start(a, map(a, b));
        assertThat(row(nodes.client(a), key)).isEqualTo(ONCE);
    }

    @Test
    void shardsWhoseMapsDifferDoNotOpen() throws Exception {
        DsfmNode first = nodes.start(a, map(a, b));
        DsfmNode second = nodes.start(b, map(b, a));
        String key = nodes.key(0, ""); // each takes itself for the first shard
        CompletableFuture<String> atA = store(nodes.client(a), key);
        CompletableFuture<String> atB = store(nodes.client(b), key);

        eventually("a objects", () -> says(first, "was founded as b of [b, a], not as b of [a, b]"));
        eventually("b objects", () -> says(second, "was founded as a of [a, b], not as a of [b, a]"));
        assertThat(List.of(atA, atB)).noneMatch(CompletableFuture::isDone);
        assertThat(warnings(a)).anyMatch(text -> text.contains("waiting for shard b"));

        second.close();
        assertStops(b, map(a, b), "since the shard has never opened, delete the data directories");
    }

    @Test
    void swappedAddressesHoldUpAllShardsUntilTheyAreCorrected() throws Exception {
        ShardMap swapped = ShardMap.of(
                new NamedGroup("a", entry("b", b).addresses()),
                new NamedGroup("b", entry("a", a).addresses()));
        DsfmNode first = nodes.start(a, swapped);
        DsfmNode second = nodes.start(b, map(a, b));
        CompletableFuture<String> stored = store(nodes.client(b), nodes.key(1, ""));

        eventually("a waits", () -> says(first, "waiting for shard b"));
        eventually("b waits", () -> says(second, "waiting for shard a: it has not recorded"));
        assertThat(stored).isNotDone();

        first.close();
        nodes.start(a, map(a, b));
        assertThat(stored.join()).isEqualTo(ONCE);
    }

    @Test
    void anEmptyGroupWithTheNameOfAShardNeverOpens() throws Exception {
        nodes.start(a, map(a, b));
        nodes.start(b, map(a, b));
        String key = nodes.key(1, "");
        assertThat(store(nodes.client(b), key).join()).isEqualTo(ONCE);

        NodeConfig twinOfA = nodes.group("a");
        NodeConfig twinOfB = nodes.group("b");
        DsfmNode first = nodes.start(twinOfA, map(twinOfA, b));
        DsfmNode second = nodes.start(twinOfB, map(a, twinOfB));
        CompletableFuture<String> again = store(nodes.client(twinOfB), key);

        eventually("the twin of a waits", () -> says(first, "has recorded another group as a"));
        eventually("the twin of b waits", () -> says(second, "has recorded another group as b"));
        assertThat(again).isNotDone();
    }

    @Test
    void ofTwoNewGroupsThatClaimToBeTheFirstShardOnlyOneOpens() throws Exception {
        NodeConfig twin = nodes.group("a");
        DsfmNode undecided = nodes.start(b, map(nodes.group("a"), b)); // which reaches neither
        DsfmNode first = nodes.start(a, map(a, b));
        DsfmNode second = nodes.start(twin, map(twin, b));
        String key = nodes.key(0, "");
        CompletableFuture<String> atFirst = store(nodes.client(a), key);
        CompletableFuture<String> atTwin = store(nodes.client(twin), key);

        eventually("a waits or has opened", () -> says(first, "b: it has not recorded") || atFirst.isDone());
        eventually("its twin too", () -> says(second, "b: it has not recorded") || atTwin.isDone());
        assertThat(List.of(atFirst, atTwin)).noneMatch(CompletableFuture::isDone);

        undecided.close();
        nodes.start(b, map(a, b));
        assertThat(atFirst.join()).isEqualTo(ONCE);
        eventually("the twin waits for good", () -> says(second, "has recorded another group as a"));
        assertThat(atTwin).isNotDone();
    }

    @Test
    void aGroupWithRowsDoesNotBecomeAShard() throws Exception {
        DsfmNode unsharded = nodes.start(a, null);
        assertThat(store(nodes.client(a), nodes.key(1, "")).join()).isEqualTo(ONCE);
        unsharded.close();

        assertStops(a, map(a, b), "the group has rows, and was not founded as a shard");
    }

    @Test
    void aRestoredShardStartsUnderItsNewNameAtOtherAddresses() throws Exception {
        DsfmNode first = nodes.start(a, map(a, b));
        DsfmNode second = nodes.start(b, map(a, b));
        String key = nodes.key(1, "");
        assertThat(store(nodes.client(b), key).join()).isEqualTo(ONCE);
        NodeConfig restored = nodes.group("b2");
        restore(b, restored);
        second.close();
        first.close();
        ShardMap moved = ShardMap.of(entry("a", a), entry("b", restored));

        NodeConfig empty = nodes.group("b2");
        assertStops(empty, ShardMap.of(entry("a", a), entry("b", empty)), "the group has no shard's data");
        assertStops(restored, ShardMap.of(entry("a", restored), entry("b", b)), "but its data is that of b");

        nodes.start(restored, moved);
        GroupClient client = nodes.client(restored);
        assertThat(store(client, key).join()).isEqualTo(ONCE + ONCE);
        assertThat(store(client, nodes.key(0, "")).join()).isEqualTo(FOREIGN);

        nodes.start(a, moved);
        String target = nodes.key(0, "");
        store(client, nodes.key(1, ">" + target)).join();
        GroupClient ofA = nodes.client(a);
        eventually("it calls under its first name", () -> row(ofA, target).equals("wiped by dsfm:b;"));
    }

    @Test
    void aCopyThatIsRestoredForATestForwardsNothingToTheLiveShards() throws Exception {
        nodes.start(a, map(a, b));
        nodes.start(b, map(a, b));
        assertThat(store(nodes.client(a), nodes.key(0, "")).join()).isEqualTo(ONCE);
        Description copied = ShardDescriptions.decode(
                nodes.client(a).query(ShardDescriptions.query()).join());
        ShardMap drill = ShardMap.of(entry("a", nodes.group("a-drill")), entry("b", b));
        ClientOptions options = ClientOptions.builder(entry("b", b).addresses())
                .deadline(Stub.TIMEOUT)
                .build();

        try (GroupClient forwarder = ShardLink.connect(drill, 1, copied, options, SocketTransport.INSTANCE)) {
            assertThatThrownBy(store(forwarder, nodes.key(1, ""))::join)
                    .hasMessageContaining("group=a-drill, accepted: a");
        }
    }

    private static boolean says(DsfmNode node, String text) {
        return node.readiness().contains(text);
    }

    private static List<String> warnings(NodeConfig node) {
        try (NodeClient admin = NodeClient.connect(node.self().clientAddress(), node.group(), Stub.TIMEOUT)) {
            return admin.status().join().getWarningsList();
        }
    }

    private static void closeLeader(List<DsfmNode> running) throws InterruptedException {
        List<DsfmNode> leaders = new ArrayList<>();
        eventually(
                "a leader",
                () -> leaders.addAll(
                        running.stream().filter(DsfmNode::isLeaderReady).toList()));
        running.remove(leaders.get(0));
        leaders.get(0).close();
    }

    /** {@code dsfm node} exits with 2 for this cause. */
    private void assertStops(NodeConfig config, @Nullable ShardMap map, String message) throws Exception {
        try (DsfmNode node = nodes.start(config, map)) {
            assertThatThrownBy(() -> node.termination().get(Stub.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .rootCause()
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(message);
        }
    }

    private static void restore(NodeConfig from, NodeConfig to) throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (NodeClient admin = NodeClient.connect(from.self().clientAddress(), from.group(), Stub.TIMEOUT)) {
            BackupPiece piece =
                    admin.backup(admin.status().join().getLastLogIndex(), true).join();
            piece.getData().writeTo(backup);
            while (!piece.getLast()) {
                piece = admin.backup(piece).join();
                piece.getData().writeTo(backup);
            }
        }
        new Restore(to, "test", LockerNodes.LOCKERS, List.of(), RestorePoint.END)
                .run(new ByteArrayInputStream(backup.toByteArray()), Path.of("backup"));
    }
}
