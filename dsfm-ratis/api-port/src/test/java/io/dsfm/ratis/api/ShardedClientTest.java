package io.dsfm.ratis.api;

import static io.dsfm.ratis.client.RefusedException.Reason.CLOSED;
import static io.dsfm.ratis.client.RefusedException.Reason.DEADLINE;
import static io.dsfm.ratis.client.RefusedException.Reason.INVALID;
import static io.dsfm.ratis.client.RefusedException.Reason.OVERLOADED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.service.client.Executed;
import io.dsfm.service.client.RejectedException;
import io.dsfm.service.client.ServiceClient;
import io.dsfm.service.wire.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client on three real shards. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ShardedClientTest {

    private static final int WINDOW = 8;
    private static final Duration BRIEF = Duration.ofMillis(200);

    private TillShards shards;

    interface TillApi {
        StringValue visit(Int64Value key);

        Executed<StringValue> visit(Int64Value key, SubmitOptions options);

        CompletableFuture<StringValue> visitAsync(Int64Value key);

        CompletableFuture<StringValue> visitAsync(Int64Value key, Duration deadline);

        StringValue read(Int64Value key);

        CompletableFuture<StringValue> readAsync(Int64Value key, Duration deadline);

        StringValue reject(Int64Value key);

        CompletableFuture<StringValue> sweepAsync(Int64Value ignored);

        CompletableFuture<StringValue> freshAsync(Int64Value key);
    }

    @BeforeAll
    void configure(@TempDir Path directory) throws Exception {
        shards = new TillShards(directory, 3, shard -> "").start();
        try (ShardedClient client = connect(shards.map)) {
            shards.map.names().forEach(name -> client.shard(name).ready().join());
        }
    }

    @BeforeEach
    void startStoppedShards() throws Exception {
        shards.start();
    }

    @AfterAll
    void stop() {
        shards.close();
    }

    @Test
    void everyKindOfMethodReachesTheShardOfItsKey() {
        try (ShardedClient client = connect(shards.map)) {
            TillApi till = api(client);
            for (int shard = 0; shard < 3; shard++) {
                String name = "till-" + shard;
                Int64Value key = shards.newKey(shard);
                SubmitOptions once = SubmitOptions.DEFAULT.withIdempotencyKey("once");
                assertThat(client.shardOf(call("Visit", key)).join()).isEqualTo(name);
                assertThat(till.visit(key).getValue()).isEqualTo(name + " 1");
                assertThat(till.visitAsync(key, Stub.TIMEOUT).join().getValue()).isEqualTo(name + " 2");
                assertThat(till.visit(key, once).sequence())
                        .isEqualTo(till.visit(key, once).sequence());
                assertThat(till.read(key).getValue()).isEqualTo(name + " 3");
                assertThatThrownBy(() -> till.reject(key)).isInstanceOf(RejectedException.class);
            }
        }
    }

    @Test
    void aMethodWithoutAKeyNeedsTheClientOfOneShard() {
        try (ShardedClient client = connect(shards.map)) {
            assertRefused(api(client).sweepAsync(Int64Value.of(1)), INVALID, "no shard key");
            assertRefused(client.submit(new byte[] {-1}), INVALID, "malformed call");
            assertRefused(client.query(call("Typo", Int64Value.of(1))), INVALID, "unknown method: method=Typo");
            assertThatThrownBy(() -> client.shard("till-3")).hasMessageContaining("accepted: till-0, till-1, till-2");

            TillApi one = ServiceClient.create(client.shard("till-1"), Till.Second.class, TillApi.class);
            assertThat(one.sweepAsync(Int64Value.of(1)).join().getValue()).isEqualTo("till-1");
            assertThatThrownBy(() -> one.visit(shards.newKey(2))).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void callsKeepTheirOrderFromBeforeTheFirstRouteAndAcrossANewMethod() throws Exception {
        Int64Value key = shards.newKey(2);
        try (ShardedClient client = connect(shards.map)) {
            TillApi till = api(client);
            List<CompletableFuture<StringValue>> visits = new ArrayList<>();
            for (int i = 0; i < 10 * WINDOW; i++) {
                addVisit(visits, till, key);
            }
            assertRefused(till.freshAsync(key), INVALID, "unknown method: method=Fresh");

            shards.activateSecondVersion(2);
            assertThatOneShardsMethodIsRoutedToAll();
            for (int shard = 0; shard < 2; shard++) {
                shards.activateSecondVersion(shard);
                till.visit(shards.newKey(shard)); // executed after the activation
            }
            visits.add(till.freshAsync(key));
            for (int i = 0; i < 10 * WINDOW; i++) {
                addVisit(visits, till, key);
            }

            assertCounted(visits, "till-2");
        }
    }

    /** Repeats a visit that is refused because the window is full and the shard has stalled for two seconds. */
    private static void addVisit(List<CompletableFuture<StringValue>> visits, TillApi till, Int64Value key)
            throws InterruptedException {
        Stub.eventually("room in the window", () -> {
            CompletableFuture<StringValue> visit = till.visitAsync(key);
            String failure =
                    visit.handle((reply, thrown) -> String.valueOf(thrown)).getNow("");
            if (failure.contains("window is full, and the shard does not respond")) {
                return false;
            }
            visits.add(visit);
            return true;
        });
    }

    private void assertThatOneShardsMethodIsRoutedToAll() throws InterruptedException {
        try (ShardedClient client = connect(shards.map)) {
            Stub.eventually(
                    "the new method has a route",
                    () -> client.shardOf(call("Fresh", Int64Value.of(1)))
                            .handle((shard, failure) -> failure == null)
                            .join());
            assertThatThrownBy(api(client).freshAsync(shards.newKey(0))::join)
                    .hasCauseInstanceOf(RejectedException.class);
        }
    }

    @Test
    void aDeadShardHoldsUpOnlyItsOwnCallsWhichKeepTheirOrder() throws Exception {
        shards.stop(0);
        Int64Value dead = shards.newKey(0);
        try (ShardedClient client = connect(shards.map)) {
            TillApi till = api(client);
            assertThat(till.visit(shards.newKey(1)).getValue()).isEqualTo("till-1 1");
            assertRefused(till.visitAsync(dead, BRIEF), DEADLINE, "shard till-0 has not been verified");
            assertRefused(till.readAsync(dead, BRIEF), DEADLINE, "shard till-0 has not been verified");
            List<CompletableFuture<StringValue>> visits = new ArrayList<>();
            for (int i = 0; i < WINDOW; i++) {
                visits.add(till.visitAsync(dead, Duration.ofHours(1)));
            }

            assertRefused(till.visitAsync(dead, Duration.ofHours(1)), OVERLOADED, "the shard does not respond");
            assertRefused(client.submit(call("Typo", dead)), INVALID, "unknown method");
            assertThat(till.visit(shards.newKey(2)).getValue()).isEqualTo("till-2 1");

            shards.start();
            assertCounted(visits, "till-0");
        }
    }

    @Test
    void aWrongFileIsStillTheReasonIfOneOfItsShardsNeverAnswers() throws Exception {
        shards.stop(2);
        List<NamedGroup> right = shards.map.shards();
        Int64Value key = shards.newKey(0);
        try (ShardedClient client = connect(ShardMap.of(right.get(1), right.get(0), right.get(2)))) {
            assertRefused(client.shard("till-0").submit(call("Visit", key)), INVALID, "wrong shard map");
            assertRefused(api(client).visitAsync(key, BRIEF), INVALID, "wrong shard map");
        }
    }

    @Test
    void aWrongFileIsRefusedBeforeAnyCallIsSent() {
        NamedGroup first = shards.map.shards().get(0);
        NamedGroup second = shards.map.shards().get(1);
        NamedGroup third = shards.map.shards().get(2);
        Int64Value key = shards.newKey(0);
        for (ShardMap wrong : List.of(ShardMap.of(first, second), ShardMap.of(second, first, third))) {
            try (ShardedClient client = connect(wrong)) {
                var direct = client.shard("till-0").submit(call("Visit", key));
                assertRefused(api(client).visitAsync(key), INVALID, "accepted: [till-0, till-1, till-2]");
                assertRefused(direct, INVALID, "wrong shard map");
            }
        }
        ShardMap swapped = ShardMap.of(
                new NamedGroup("till-0", second.addresses()), new NamedGroup("till-1", first.addresses()), third);
        try (ShardedClient client = connect(swapped)) {
            assertThatThrownBy(() -> api(client).visit(key)).isInstanceOf(RefusedException.class);
            assertThat(api(client).visit(shards.newKey(2)).getValue()).isEqualTo("till-2 1");
        }
        try (ShardedClient client = connect(shards.map)) {
            assertThat(api(client).read(key).getValue()).isEqualTo("till-0 0");
        }
    }

    @Test
    void callsWithoutARouteEndAtTheirDeadlineOrWhenTheClientIsClosed(@TempDir Path directory) throws Exception {
        TillApi till;
        CompletableFuture<StringValue> waiting;
        try (TillShards stopped = new TillShards(directory, 2, shard -> "");
                ShardedClient client = connect(stopped.map)) {
            till = api(client);
            waiting = till.visitAsync(Int64Value.of(1), Duration.ofHours(1));
            assertRefused(till.visitAsync(Int64Value.of(1), BRIEF), DEADLINE, "before any shard");
            assertRefused(till.readAsync(Int64Value.of(1), BRIEF), DEADLINE, "before any shard");
        }
        assertRefused(waiting, CLOSED, "closed");
        assertRefused(till.visitAsync(Int64Value.of(1)), CLOSED, "closed");
    }

    private static ShardedClient connect(ShardMap map) {
        return ShardedClient.connect(map, options -> options.window(WINDOW).deadline(Stub.TIMEOUT));
    }

    private static TillApi api(ShardedClient client) {
        return ServiceClient.create(client, Till.Second.class, TillApi.class);
    }

    private static byte[] call(String method, Int64Value key) {
        return new Envelope(method, key.toByteArray()).encode();
    }

    private static void assertCounted(List<CompletableFuture<StringValue>> visits, String shard) {
        for (int i = 0; i < visits.size(); i++) {
            assertThat(visits.get(i).join().getValue()).isEqualTo(shard + " " + (i + 1));
        }
    }

    private static void assertRefused(CompletableFuture<?> call, RefusedException.Reason reason, String message) {
        assertThatThrownBy(call::join)
                .cause()
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
