package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.system.shop.AuthorizationRequested;
import io.dsfm.export.system.shop.Decision;
import io.dsfm.export.system.shop.PlaceRequest;
import io.dsfm.export.system.shop.ShopProto;
import io.dsfm.export.worker.Worker;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.embedded.NodeBuilder;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.Services;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers against real nodes. */
@Timeout(300)
final class WorkerIT {

    private static final ServiceCodec CODEC = ServiceCodec.of(ShopProto.class);

    @TempDir
    private Path directory;

    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final Queue<Long> calls = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private GroupClient client;

    /** A worker process whose first call never succeeds. */
    public static void main(String[] arguments) throws Exception {
        Worker.builder("pay", CODEC, AuthorizationRequested.class, (event, key) -> {
                    if (event.getId() == 1) {
                        System.out.println("key " + key);
                        throw new IOException("unavailable");
                    }
                    return decide(event.getId(), true);
                })
                .build(StreamOptions.builder(arguments[0]).build(), Path.of(arguments[1]))
                .run();
    }

    @AfterEach
    void stop() {
        gate.complete(null);
        workers.forEach(Worker::stop);
        client.close();
        nodes.forEach(EmbeddedNode::close);
    }

    @Test
    void aStandbyFinishesTheEventsOfAKilledWorkerAcrossALeaderChange() throws Exception {
        startGroup(3, Map.of());
        Queue<String> keys = new ConcurrentLinkedQueue<>();
        Worker standby = start(worker((event, key) -> {
            if (event.getId() == 1) {
                keys.add(key);
            }
            return decide(event.getId(), true);
        }));
        Await.until("the lease", () -> standby.status().stream().role() == Role.ACTIVE);
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                WorkerIT.class.getName(),
                group().addresses().get(0).toString(),
                directory.toString());
        try (Child active = new Child(command, directory.resolve("worker.log"));
                ResultStream stream =
                        ResultStream.open(nodes.get(0).streamOptions().from(1).build())) {
            Await.until("the takeover", () -> standby.status().stream().role() == Role.STANDBY);
            place(300);
            active.awaitLog("key ");
            nodes.stream().filter(EmbeddedNode::isLeader).findFirst().ifPresent(EmbeddedNode::close);
            place(300);
            active.kill();

            Set<Long> decided = new HashSet<>();
            while (decided.size() < 600) {
                CODEC.events(stream.take(), Decision.class).forEach(decision -> decided.add(decision.getId()));
            }
            Await.until("the position", () -> standby.status().sequence() == 1_200);
            assertThat(active.log()).contains("key " + keys.element());
            assertThat(standby.status().rejected()).isZero();
        }
    }

    @Test
    void aHungAndAFailingCallHoldUpNoOthersAndTheBacklogIsBounded() throws Exception {
        startGroup(1, Map.of());
        place(20_000);
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        Worker worker = start(worker((event, key) -> {
                    if (event.getId() == 2) {
                        throw new AssertionError("a bug");
                    }
                    (event.getId() == 3 ? gate : recovered).join(); // ignores the interrupt
                    return null;
                })
                .concurrency(4)
                .timeout(Duration.ofMillis(300)));

        Await.until("a full backlog", () -> worker.status().pending() >= 10_000);
        long failures = worker.status().failures();
        Await.until("timeouts", () -> worker.status().failures() > failures + 8);
        assertThat(worker.status().pending()).isLessThan(20_000);

        recovered.complete(null);
        Await.reaches("the other events", 19_998, () -> worker.status().finished());
        assertThat(worker.status().sequence()).isEqualTo(1);
        // The problem names the cause of the latest attempt, which a stall can turn into a timeout.
        Await.until("the bug as the problem", () -> worker.status().problem().contains("a bug"));
        assertThat(worker.status().problem()).contains("sequence=2");

        worker.stop();
        calls.clear();
        Worker next = start(worker((event, key) -> null));
        Await.until("the position", () -> next.status().sequence() == 20_000);
        assertThat(calls).containsExactlyInAnyOrder(2L, 3L);
    }

    @Test
    void aRepeatedEventSubmitsItsAnswerOnce() throws Exception {
        startGroup(1, Map.of());
        place(1);

        for (int start = 0; start < 2; start++) {
            Worker worker = worker((event, key) -> decide(event.getId(), true))
                    .key(event -> "order-" + event.getId())
                    .build(group(), directory.resolve("position" + start));
            workers.add(worker);
            runInBackground(worker);
            Await.until("the answer", () -> worker.status().finished() == 1);
            worker.stop();

            assertThat(worker.status().rejected()).isZero(); // the service would reject a second execution
        }
        assertThat(calls).containsExactly(1L, 1L);
    }

    @Test
    void aDifferentARejectedAndAnOversizedAnswerFinishTheirEvents() throws Exception {
        startGroup(1, Map.of());
        place(30);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Worker worker = start(worker((event, key) -> {
                    most.accumulateAndGet(running.incrementAndGet(), Math::max);
                    gate.join();
                    running.decrementAndGet();
                    if (event.getId() == 1) {
                        client.submit(decide(1, false), SubmitOptions.DEFAULT.withIdempotencyKey(key))
                                .join();
                    }
                    return event.getId() == 2
                            ? new byte[1 << 17]
                            : decide(event.getId() == 3 ? -1 : event.getId(), true);
                })
                .concurrency(3));
        Await.until("three calls", () -> running.get() >= 3);
        gate.complete(null);

        Await.until("all events", () -> worker.status().finished() == 30);

        assertThat(worker.status().rejected()).isEqualTo(3);
        assertThat(most).hasValue(3);
    }

    @Test
    void aFailedSubmitDoesNotRepeatTheCall() throws Exception {
        startGroup(1, Map.of("idempotency.max-bytes", "64KiB", "idempotency.soft-max-bytes", "64KiB"));
        assertThatThrownBy(() -> {
                    for (int i = 0; ; i++) {
                        var result = client.submit(decide(-1, true), SubmitOptions.DEFAULT.withIdempotencyKey("k" + i));
                        if (i % 256 == 0) {
                            result.join();
                        }
                    }
                })
                .hasMessageContaining("no room");
        place(1);

        Worker worker = start(worker((event, key) -> decide(event.getId(), true)));

        Await.until("retries", () -> worker.status().failures() >= 3);
        assertThat(calls).hasSize(1);
        assertThat(worker.status().pending()).isEqualTo(1);
    }

    @Test
    void stopsAtEventsThatHaveLeftTheStreamUntilToldToSkipThem() throws Exception {
        startGroup(1, Map.of("stream.memory-results", "16", "stream.disk-bytes", "0B"));
        place(1);
        Worker first = start(worker((event, key) -> null));
        Await.until("the position", () -> first.status().sequence() == 1);
        first.stop();
        place(99);

        assertThatThrownBy(worker((event, key) -> null).build(group(), directory)::run)
                .hasMessageContaining("no longer retained: sequence=2");

        Worker next = start(worker((event, key) -> null).skipThrough(98));
        Await.until("the position", () -> next.status().sequence() == 100);
        assertThat(calls).containsExactlyInAnyOrder(1L, 99L, 100L);
    }

    @Test
    void continuesWithNewIdsAndKeysAfterEachRestoreOfOneBackup() throws Exception {
        startGroup(1, Map.of());
        client.submit(decide(-1, true)).join(); // the backup has no id counter yet
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        NodeConfig old = nodes.get(0).config();
        RecoverableData.of(old.dataDirectory()).backUp(backup);
        Queue<String> keys = new ConcurrentLinkedQueue<>();
        var payments = worker((event, key) -> {
            keys.add(key);
            return decide(event.getId(), true);
        });

        for (int round = 0; round < 3; round++) {
            if (round > 0) {
                restore(backup.toByteArray(), directory.resolve("restore" + round));
            }
            place(1);
            Worker worker = payments.build(
                    nodes.get(0).streamOptions().from(StreamOptions.OLDEST).build(),
                    directory.resolve("position" + round));
            workers.add(worker);
            runInBackground(worker);
            Await.until("the answer", () -> worker.status().finished() == 1);
            worker.stop();
        }

        assertThat(keys).hasSize(3).doesNotHaveDuplicates();
        assertThat(List.copyOf(calls)).isSorted().doesNotHaveDuplicates().allMatch(id -> id < 1L << 53);
    }

    private void restore(byte[] backup, Path data) throws Exception {
        client.close();
        nodes.remove(0).close();
        List<Integer> ports = FreePorts.find(2);
        var shop = Services.variant(Shop.class, "heap");
        var builder = EmbeddedNode.builder()
                .group("restored")
                .node("n0")
                .dataDirectory(data)
                .variants(shop)
                .member("n0", "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1));
        nodes.add(startRestored(builder, shop, backup));
        client = GroupClient.connect(
                nodes.get(0).clientOptions().deadline(Await.TIMEOUT).build());
    }

    static EmbeddedNode startRestored(NodeBuilder node, StateMachineProvider variant, byte[] backup) throws Exception {
        EmbeddedNode configured = node.start();
        configured.close();
        Path data = configured.config().dataDirectory();
        FileTree.delete(data);
        new Restore(configured.config(), "test", variant, List.of(), RestorePoint.END)
                .run(new ByteArrayInputStream(backup), data);
        return node.start();
    }

    private void startGroup(int size, Map<String, String> settings) throws Exception {
        List<Integer> ports = FreePorts.find(2 * size);
        for (int i = 0; i < size; i++) {
            var node = EmbeddedNode.builder()
                    .group("shop")
                    .node("n" + i)
                    .set(settings)
                    .dataDirectory(directory.resolve("n" + i));
            for (int j = 0; j < size; j++) {
                node.member("n" + j, "127.0.0.1:" + ports.get(2 * j), "127.0.0.1:" + ports.get(2 * j + 1));
            }
            nodes.add(node.variants(Services.variant(Shop.class, "heap")).start());
        }
        for (EmbeddedNode node : nodes) {
            node.awaitReady(Await.TIMEOUT);
        }
        client = GroupClient.connect(
                nodes.get(0).clientOptions().deadline(Await.TIMEOUT).build());
    }

    private StreamOptions group() {
        return nodes.get(0).streamOptions().build();
    }

    private Worker.Builder<AuthorizationRequested> worker(Worker.Call<AuthorizationRequested> call) {
        return Worker.builder("pay", CODEC, AuthorizationRequested.class, (event, key) -> {
            calls.add(event.getId());
            return call.call(event, key);
        });
    }

    private Worker start(Worker.Builder<?> builder) {
        Worker worker = builder.build(group(), directory);
        workers.add(worker);
        runInBackground(worker);
        return worker;
    }

    static void runInBackground(Worker worker) {
        new Thread(() -> assertThatCode(worker::run).doesNotThrowAnyException()).start();
    }

    private void place(int orders) {
        byte[] order = CODEC.encode("Place", PlaceRequest.getDefaultInstance());
        Stream.generate(() -> client.submit(order)).limit(orders).toList().forEach(CompletableFuture::join);
    }

    private static byte[] decide(long id, boolean isApproved) {
        return CODEC.encode(
                "Decide",
                Decision.newBuilder().setId(id).setApproved(isApproved).build());
    }
}
