package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A load that never ends fills three small heaps. No node dies, and a rolling restart lets the load continue. */
@ExtendWith(ColdNodes.class)
@Timeout(900)
@Tag("extended")
final class FullHeapIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int WINDOW = 16;
    /** Limits the growth to a few percent of the small heap per second, however fast the machine is. */
    private static final long PAUSE_MILLIS = 30;
    /** The collector as {@code dsfm node} sets it up, in place of the one that the nodes would inherit. */
    private static final String G1 = " -XX:-UseSerialGC -XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent"
            + " -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1";

    private static final String WARNING = "the heap is nearly full";
    private static final String CAUSE = "the heap of a node is full";

    private final HostPort api = new HostPort("127.0.0.1", Workspace.freePort());
    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicLong opened = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private volatile boolean isOver;
    private LocalCluster cluster;
    private CompletableFuture<Void> load;

    @Test
    void theGroupRefusesCommandsUntilARollingRestartHasMadeRoom(@TempDir Path directory) throws Exception {
        Path jar = new LedgerJars(directory.resolve("jars"))
                .withDiskEngine()
                .edited(1, FullHeapIT::withNote, FullHeapIT::fillingTheNote);
        Path jvmOptions = Files.writeString(directory.resolve("jvm-options"), "-Xmx128m" + G1);
        ClusterOptions options = ClusterOptions.of("ledger", directory, Collections.nCopies(3, List.of("heap")))
                .withFlags(List.of("@" + jvmOptions))
                .withConfiguration(config -> config.withInstances(
                                List.of(InstanceProfile.of("heap").from(jar)))
                        .withApi(config.node().equals("n1") ? Api.at(api) : null));
        try (LocalCluster started = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(started.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT))) {
            cluster = started;
            cluster.awaitReady(TIMEOUT);
            String firstReply = open(1, "first").body();
            load = CompletableFuture.runAsync(() -> openAccounts(client), task -> new Thread(task).start());

            awaitRefusals();
            await(() -> cluster.nodes().stream()
                    .anyMatch(node ->
                            warnings(node).contains(WARNING) && log(node).contains(WARNING)));
            await(() -> {
                HttpResponse<String> response = open(2, UUID.randomUUID().toString());
                return response.statusCode() == 429 && response.body().contains(CAUSE);
            });
            assertThat(open(1, "first").body()).contains("cents").isEqualTo(firstReply);
            assertThat(LedgerLoad.field(
                            client.query(LedgerLoad.request("GetAccount", 1)).join(), 1))
                    .isEqualTo(1);

            // The other two have not changed, so a leader with room must still refuse.
            InstanceProfile disk = new InstanceProfile(
                            "disk",
                            "",
                            Map.of("directory", directory.resolve("tables").toString()),
                            null)
                    .from(jar);
            cluster.node("n3").restart(TIMEOUT, config -> config.withInstances(List.of(disk)));
            cluster.awaitReady(TIMEOUT);
            cluster.lead("n3");
            awaitRefusals();

            Files.writeString(jvmOptions, "-Xmx512m" + G1);
            for (String node : List.of("n2", "n1")) {
                cluster.node(node).restart(TIMEOUT, config -> config);
                cluster.awaitReady(TIMEOUT);
            }
            long before = opened.get();
            await(() -> opened.get() > before + WINDOW);
            isOver = true;
            load.join();

            assertThat(cluster.deaths()).isEmpty();
        } finally {
            isOver = true;
        }
    }

    private static String withNote(String proto) {
        return proto.replace("message Account {", "message Account { bytes note = 3;");
    }

    /** The note is stored, but is not part of the reply. */
    private static String fillingTheNote(String code) {
        return code.replace(
                "accounts.put(account.getId(), account);",
                "accounts.put(account.getId(), account.toBuilder()"
                        + ".setNote(com.google.protobuf.ByteString.copyFrom(new byte[16_384])).build());");
    }

    /** Opens accounts one window after another, and never gives up. Fails on any error but a full heap. */
    private void openAccounts(GroupClient client) {
        for (long first = 100; !isOver; first += WINDOW) {
            List<CompletableFuture<Result>> calls = LongStream.range(first, first + WINDOW)
                    .mapToObj(id -> client.submit(LedgerLoad.request("Open", id, 1)))
                    .toList();
            for (CompletableFuture<Result> call : calls) {
                try {
                    assertThat(LedgerLoad.field(call.join().reply(), 2)).isEqualTo(1);
                    opened.incrementAndGet();
                } catch (CompletionException e) {
                    assertThat(e.getCause())
                            .isInstanceOf(RefusedException.class)
                            .hasMessageContaining(CAUSE);
                    refused.incrementAndGet();
                }
            }
            // After the first refusal, the load only has to show when commands resume.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(refused.get() == 0 ? PAUSE_MILLIS : 10 * PAUSE_MILLIS));
        }
    }

    private void awaitRefusals() throws InterruptedException {
        long before = refused.get();
        await(() -> refused.get() > before + 2 * WINDOW);
    }

    private HttpResponse<String> open(long id, String key) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + api + "/ledger.Ledger/Open"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .POST(BodyPublishers.ofString("{\"id\": " + id + ", \"cents\": 5}"))
                .build();
        return http.sendAsync(request, BodyHandlers.ofString()).join();
    }

    private static String warnings(NodeProcess node) {
        return node.glance().map(status -> status.getWarningsList().toString()).orElse("");
    }

    private static String log(NodeProcess node) {
        try {
            return Files.readString(node.logFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            load.getNow(null); // throws if the load has failed
            assertThat(cluster.deaths()).isEmpty();
            assertThat(System.nanoTime() - startNanos)
                    .as(() -> cluster.statuses().toString())
                    .isLessThan(TIMEOUT.toNanos());
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
