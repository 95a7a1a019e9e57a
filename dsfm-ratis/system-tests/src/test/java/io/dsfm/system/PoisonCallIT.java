package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Calls that never end, in the sample ledger on node processes with default limits. */
@ExtendWith(ColdNodes.class)
@Timeout(600)
final class PoisonCallIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final InstanceProfile HEAP = InstanceProfile.of("heap");
    private static final long LOOP = 13;
    private static final long RECURSION = 14;
    private static final long ALLOCATION = 15;

    /** Strikes after the debit. */
    private static final String BUG = """
            while (request.getCents() == 13) { }
            if (request.getCents() == 14) { transfer(request, context); }
            java.util.List<byte[]> kept = new java.util.ArrayList<>();
            while (request.getCents() == 15) { kept.add(new byte[1 << 20]); }
            """;

    @TempDir
    private Path directory;

    @Test
    void oneImplementationFailsOnlyTheseCallsThroughALeaderKillAndAReplay() throws Exception {
        Path jar = new LedgerJars(directory.resolve("jars")).withBug(BUG);
        try (LocalCluster cluster = start(List.of(HEAP.from(jar)));
                GroupClient client = connect(cluster)) {
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);
            long index = leader.status().orElseThrow().getLastLogIndex();
            CompletableFuture<Result> loop = transfer(client, LOOP);
            while (leader.status()
                    .map(status -> status.getCommitIndex() <= index)
                    .orElse(true)) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            leader.kill();

            List<CompletableFuture<Result>> poisoned =
                    List.of(loop, transfer(client, LOOP), transfer(client, RECURSION), transfer(client, ALLOCATION));
            assertThat(poisoned).allSatisfy(call -> assertThat(code(call.get())).isEqualTo(Code.INTERNAL));
            assertThat(LedgerLoad.field(transfer(client, 1).get().reply(), 1)).isEqualTo(999_999);
            assertThat(Files.readString(cluster.awaitLeader(TIMEOUT).logFile()))
                    .contains("runs too long: method=Transfer", "sequence=3", "Ledger.transfer(Ledger.java:");

            for (NodeProcess node : cluster.nodes()) {
                if (node.isAlive()) {
                    node.kill();
                }
                node.awaitExit();
                node.restart();
            }
            cluster.awaitReady(TIMEOUT);
            assertThat(LedgerLoad.field(transfer(client, 1).get().reply(), 1)).isEqualTo(999_998);
            assertThat(cluster.statuses().values())
                    .allSatisfy(status -> assertThat(status.getLastDivergence()).isEmpty());
            assertThat(cluster.deaths()).isEmpty();
        }
    }

    @Test
    void anotherImplementationThatFinishesTheCallWins() throws Exception {
        Path buggy = new LedgerJars(directory.resolve("buggy")).withBug(BUG);
        Path sound = new LedgerJars(directory.resolve("sound")).first();
        try (LocalCluster cluster = start(List.of(
                        HEAP.from(buggy).named("buggy"), HEAP.from(sound).named("sound")));
                GroupClient client = connect(cluster)) {
            assertThat(LedgerLoad.field(transfer(client, RECURSION).get().reply(), 1))
                    .isEqualTo(1_000_000 - RECURSION);
            assertThat(LedgerLoad.field(transfer(client, LOOP).get().reply(), 1))
                    .isEqualTo(1_000_000 - RECURSION - LOOP);
        }
    }

    private LocalCluster start(List<InstanceProfile> instances) {
        return LocalCluster.start(ClusterOptions.of("ledger", directory, Collections.nCopies(3, List.of("heap")))
                .withConfiguration(config -> config.withInstances(instances)));
    }

    private static GroupClient connect(LocalCluster cluster) throws Exception {
        cluster.awaitReady(TIMEOUT);
        String group = cluster.nodes().get(0).config().group();
        GroupClient client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), group, 1, 16, TIMEOUT));
        client.submit(LedgerLoad.request("Open", 1, 1_000_000)).get();
        client.submit(LedgerLoad.request("Open", 2, 0)).get();
        return client;
    }

    private static CompletableFuture<Result> transfer(GroupClient client, long cents) {
        return client.submit(LedgerLoad.request("Transfer", 1, 2, cents));
    }

    private static Code code(Result result) {
        return Reply.decode(ByteBuffer.wrap(result.reply())).code();
    }
}
