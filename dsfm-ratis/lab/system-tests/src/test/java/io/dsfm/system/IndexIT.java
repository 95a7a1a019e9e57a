package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.service.wire.Reply;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Version 2 of the sample ledger reads its accounts through a new index, on node processes. */
@ExtendWith(ColdNodes.class)
@Timeout(600)
@Tag("extended")
final class IndexIT {

    private static final int ACCOUNTS = 10_000;
    private static final int WINDOW = 4_096;
    private static final String INCOMPLETE = "\"incomplete\":true";
    private static final String ENTRY = "{\"table\": \"by-code\", \"prefix\": [\"A7\"]}";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final HostPort api = new HostPort("127.0.0.1", Workspace.freePort());
    private LocalCluster cluster;
    private GroupClient client;

    @Test
    void anIdleGroupFillsAnIndexThroughARollbackAndALeaderKill(@TempDir Path directory) throws Exception {
        LedgerJars jars = new LedgerJars(directory.resolve("jars"));
        InstanceProfile first = InstanceProfile.of("heap").from(jars.first());
        InstanceProfile second = InstanceProfile.of("heap")
                .from(jars.edited(2, proto -> proto, IndexIT::withIndex))
                .asShadow();
        ClusterOptions options = ClusterOptions.of("ledger", directory, Collections.nCopies(3, List.of("heap")))
                .withConfiguration(config -> config.withInstances(List.of(first, second))
                        .withApi(config.node().equals("n1") ? Api.at(api) : null));
        try (LocalCluster started = LocalCluster.start(options);
                GroupClient connected = GroupClient.connect(
                        new ClientOptions(started.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT))) {
            cluster = started;
            client = connected;
            cluster.awaitReady(TIMEOUT);
            new LedgerLoad(client, WINDOW, ACCOUNTS, 1).openAccounts();
            activate(2);
            awaitAccount(ACCOUNTS);

            assertThat(call("ListTables", "{}")).contains("by-code").doesNotContain(INCOMPLETE);
            assertThat(call("ReadTable", ENTRY)).contains("[\"A7\",7").doesNotContain(INCOMPLETE);

            activate(1);
            assertThat(call("ListTables", "{}")).contains(INCOMPLETE);
            assertThat(call("ReadTable", ENTRY)).contains(INCOMPLETE);
            client.submit(LedgerLoad.request("Open", ACCOUNTS + 1, 5)).join();
            await(this::haveShadowsComparedWithoutDifference);
            activate(2);
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);
            leader.kill();
            leader.awaitExit();
            awaitAccount(ACCOUNTS + 1);

            ProcessOptions host = ProcessOptions.of("-Xmx128m");
            leader.restart(TIMEOUT, config -> config.withInstances(List.of(first, second.in(host))));
            long sequence = client.submit(LedgerLoad.request("Transfer", 1, 2, 1))
                    .join()
                    .sequence();
            await(() -> haveEqualStates(sequence));
        }
    }

    private static String withIndex(String code) {
        return code.replace("> accounts;", "> accounts; private final Index<String, Long, Account> byCode;")
                .replace(
                        "Instance());",
                        "Instance()); byCode = accounts.index(\"by-code\", Keys.STRING, a -> \"A\" + a.getId());")
                .replace("accounts.get(id)", "byCode.find(\"A\" + id).first().value()");
    }

    private void activate(int version) throws InterruptedException {
        await(() -> tryActivate(version));
    }

    /** Returns false if the leader is busy or deposed. Its successor may complete the activation. */
    private boolean tryActivate(int version) {
        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        try (NodeClient node =
                NodeClient.connect(leader.clientAddress(), leader.config().group(), TIMEOUT)) {
            assertThat(node.activate(version).join().getProblem()).isEmpty();
            return true;
        } catch (CompletionException e) {
            String refusal = String.valueOf(e.getMessage());
            String done = "the group already runs version " + version;
            assertThat(refusal).containsAnyOf("reason=BUSY", "reason=NOT_LEADER", done);
            return refusal.contains(done);
        }
    }

    private String call(String method, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + api + "/dsfm.v1.Group/" + method))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body()
                .replace(" ", "");
    }

    private void awaitAccount(long id) throws InterruptedException {
        await(() -> {
            byte[] reply = client.query(LedgerLoad.request("GetAccount", id)).join();
            return !Reply.decode(ByteBuffer.wrap(reply)).message().startsWith("the index is incomplete")
                    && LedgerLoad.field(reply, 1) == id;
        });
    }

    private boolean haveShadowsComparedWithoutDifference() {
        client.submit(LedgerLoad.request("Transfer", 1, 2, 1)).join();
        var shadow = cluster.nodes()
                .get(0)
                .status()
                .map(status -> status.getInstances(1).getCandidate());
        shadow.ifPresent(one -> assertThat(one.getUnintended()).isZero());
        return shadow.isPresent()
                && shadow.get().getCompared() > 2
                && shadow.get().getTrouble().isEmpty();
    }

    private boolean haveEqualStates(long sequence) {
        List<Long> digests = cluster.statuses().values().stream()
                .map(status -> status.getInstances(0))
                .filter(instance -> instance.getSequence() == sequence && instance.getDigest() != 0)
                .map(instance -> instance.getDigest())
                .toList();
        return digests.size() == 3 && digests.stream().distinct().count() == 1;
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - startNanos)
                    .as(() -> cluster.statuses().toString())
                    .isLessThan(TIMEOUT.toNanos());
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
