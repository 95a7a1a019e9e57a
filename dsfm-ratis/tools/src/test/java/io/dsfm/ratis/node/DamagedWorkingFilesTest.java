package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node whose disk engine or idempotency keys are damaged rebuilds its instance by itself, and no client notices. Each
 * test has a portable snapshot, and a later local one that shares the damaged files.
 */
@Tag("slow")
@Timeout(120)
final class DamagedWorkingFilesTest {

    /** Enough for an incremental local snapshot. */
    private static final int ACCOUNTS = 80;

    private static final int NOTE_BYTES = 15_000;
    private static final int CENTS = 1_000;

    enum Kind {
        ROWS,
        KEYS
    }

    @TempDir
    private Path directory;

    private TestGroup group;
    private GroupClient client;
    private final List<Result> keyed = new ArrayList<>();
    private long sequence;
    private int transfers;

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    @ParameterizedTest
    @EnumSource
    void isRepairedOnALeaderAndAFollowerWhetherRunningOrStopped(Kind kind) throws Exception {
        start("disk", "disk", "disk");
        String first = group.awaitLeader();
        String follower = group.othersThan(first).get(0);
        damage(kind, follower);
        serve();
        awaitRebuild(follower);

        damage(kind, first);
        blockRebuilds(first); // otherwise the repair may be quicker than a leadership transfer
        serve();
        group.awaitLeaderOtherThan(first);
        awaitReason(first, kind == Kind.ROWS ? "disk engine failed" : "idempotency key");
        Files.delete(tables(first));
        awaitRebuild(first);

        for (boolean isLeader : List.of(false, true)) {
            String leader = group.awaitLeader();
            String node = isLeader ? leader : group.othersThan(leader).get(0);
            takeLocalSnapshot(node);
            group.stop(node);
            damage(kind, node);
            group.start(node);
            serve();
            awaitHealth(node);
            assertThat(instance(node).rebuilds()).as("the start has found it").isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSingleNodeRepairsWhatASnapshotFinds(Kind kind) throws Exception {
        start("disk");
        damage(kind, "n1");

        assertThatThrownBy(() -> group.node("n1").snapshot().join()).hasMessageMatching("(?is).*(corrupt|checksum).*");

        awaitRebuild("n1");
        serve();
        group.node("n1").snapshot().join();
    }

    @Test
    void aQueryThatFindsDamageGetsItsAnswerAfterTheRepair() throws Exception {
        start("disk");
        damage(Kind.ROWS, "n1");

        assertThat(account(ACCOUNTS / 2).getCents()).isEqualTo(CENTS);

        awaitRebuild("n1");
    }

    @Test
    void aSingleNodeWhoseDiskKeepsFailingSaysWhyAndRecoversWithIt() throws Exception {
        start("disk");
        damage(Kind.ROWS, "n1");
        blockRebuilds("n1");

        assertThatThrownBy(() -> group.node("n1").snapshot().join()).hasMessageContaining("disk engine failed");
        eventually("its own attempts have failed", group.node("n1").parts().execution()::isUnloaded);
        awaitReason("n1", "disk engine failed");
        Files.delete(tables("n1"));

        awaitRebuild("n1");
        serve();
    }

    /** Puts a file in place of the engine's directory, so that no new store can be created. */
    private void blockRebuilds(String node) throws IOException {
        Files.move(tables(node), directory.resolve("moved-" + node));
        Files.createFile(tables(node));
    }

    private void awaitReason(String node, String text) {
        Readiness readiness = group.node(node).parts().readiness();
        eventually(
                node + " is not ready: " + text,
                () -> readiness.ready().reason().contains(text));
        assertThat(readiness.ready().isHealthy()).isFalse();
    }

    private void start(String... variants) throws Exception {
        group = new TestGroup(directory, variants)
                .with(new StateMachineCatalog(Services.variants(Ledger.class)))
                .configure(config -> config.withInstances(List.of(new InstanceProfile(
                        "disk", "", Map.of("directory", tables(config.node()).toString()), null))))
                .start();
        client = group.client();
        for (CompletableFuture<Result> opened : IntStream.range(0, ACCOUNTS)
                .mapToObj(id -> client.submit(call("Open", opening(id))))
                .toList()) {
            sequence = opened.join().sequence();
        }
        keyed.addAll(submitWithKeys());
        sequence = keyed.get(keyed.size() - 1).sequence();
        group.digestsAt(sequence);
        for (int i = 1; i <= variants.length; i++) {
            group.node("n" + i).snapshot().join();
        }
        for (int i = 1; i <= variants.length; i++) {
            takeLocalSnapshot("n" + i);
        }
    }

    /** A random note, because compression would make the snapshot small. */
    private static OpenRequest opening(int seed) {
        byte[] note = new byte[NOTE_BYTES];
        new Random(seed).nextBytes(note);
        return OpenRequest.newBuilder()
                .setCents(CENTS)
                .putLabels("note", Base64.getEncoder().encodeToString(note))
                .build();
    }

    /** The rejection of an unknown method is a cheap result. Together, they fill several chunks of the keys' file. */
    private List<Result> submitWithKeys() {
        byte[] input = call("Unknown".repeat(14), OpenRequest.getDefaultInstance());
        return IntStream.range(0, 2_000)
                .mapToObj(key -> client.submit(input, SubmitOptions.DEFAULT.withIdempotencyKey("key " + key)))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    /** This also moves the rows from memory to the engine's files. */
    private void takeLocalSnapshot(String node) {
        try (NodeClient admin =
                NodeClient.connect(group.config(node).self().clientAddress(), "test", null, TestGroup.TIMEOUT)) {
            eventually(
                    node + " has a local snapshot",
                    () -> admin.snapshot(true).join().getLocal());
        }
    }

    /** Overwrites a byte in every block of the files' middle, in place, so that all their hard links are affected. */
    private void damage(Kind kind, String node) throws IOException {
        List<Path> files = FileTree.files(kind == Kind.ROWS ? tables(node) : directory.resolve(node)).stream()
                .filter(file -> kind == Kind.ROWS ? file.toString().endsWith(".sst") : file.endsWith("keys"))
                .toList();
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                for (long at = out.length() / 4; at < out.length() * 3 / 4; at += 4_096) {
                    out.seek(at);
                    out.writeLong(-1);
                }
            }
        }
    }

    /** Reads rows and keys from the middle of their files. */
    private void serve() {
        TransferRequest transfer = TransferRequest.newBuilder()
                .setFrom(ACCOUNTS / 2 + transfers++) // in no cache yet
                .setTo(1)
                .setCents(1)
                .build();
        Result result = client.submit(call("Transfer", transfer)).join();
        assertThat(result.sequence()).isEqualTo(++sequence);
        assertThat(Reply.decode(ByteBuffer.wrap(result.reply())).code()).isNull();
        assertThat(submitWithKeys().stream().map(Result::sequence))
                .as("a retry gets its first result")
                .isEqualTo(keyed.stream().map(Result::sequence).toList());
    }

    private Account account(long id) throws IOException {
        byte[] query =
                call("GetAccount", GetAccountRequest.newBuilder().setId(id).build());
        return Account.parseFrom(
                Reply.decode(ByteBuffer.wrap(client.query(query).join())).response());
    }

    private void awaitRebuild(String node) throws IOException {
        eventually(node + " is rebuilt", () -> instance(node).rebuilds() > 0);
        awaitHealth(node);
    }

    private void awaitHealth(String node) throws IOException {
        eventually(
                node + " is ready",
                () -> instance(node).isTrusted() && group.node(node).isReady());
        assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
        assertThat(account(1).getCents()).isEqualTo(CENTS + transfers);
        assertThat(group.node(node).parts().execution().alarm().count())
                .as("divergences")
                .isZero();
    }

    private Instance instance(String node) {
        return group.node(node).parts().execution().instances().get(0);
    }

    private Path tables(String node) {
        return directory.resolve("tables-" + node);
    }

    private static byte[] call(String method, Message request) {
        return new Envelope(method, request.toByteArray()).encode();
    }
}
