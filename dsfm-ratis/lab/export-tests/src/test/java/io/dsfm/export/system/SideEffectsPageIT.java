package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.system.payouts.PayRequest;
import io.dsfm.export.system.payouts.PayoutRequested;
import io.dsfm.export.system.payouts.PayoutsProto;
import io.dsfm.export.system.payouts.Settlement;
import io.dsfm.export.worker.Worker;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.embedded.NodeBuilder;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.service.Services;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of the guide to side effects. */
@Timeout(180)
@Tag("extended")
final class SideEffectsPageIT {

    private static final Path SOURCES = Path.of("src/test/java/io/dsfm/export/system");
    private static final ServiceCodec CODEC = ServiceCodec.of(PayoutsProto.class);
    private static final StateMachineProvider PAYOUTS = Services.variant(Payouts.class, "heap");

    /** Pays once for each idempotency key. */
    private static final class Bank {
        private final List<String> keys = new ArrayList<>();
        private final List<String> payees = new ArrayList<>();

        synchronized boolean pay(String key, PayRequest payment) {
            if (!keys.contains(key)) {
                payees.add(payment.getIban());
            }
            keys.add(key);
            return true;
        }

        synchronized List<String> payees() {
            return List.copyOf(payees);
        }

        synchronized long calls(String key) {
            return keys.stream().filter(key::equals).count();
        }
    }

    private final Bank bank = new Bank();

    private Worker worker(StreamOptions group, Path directory) {
        ServiceCodec codec = ServiceCodec.of(PayoutsProto.class);
        Worker worker = Worker.builder("payouts", codec, PayoutRequested.class, (request, key) -> {
                    boolean isPaid = bank.pay(key, request.getPayment());
                    Settlement answer = Settlement.newBuilder()
                            .setId(request.getId())
                            .setPaid(isPaid)
                            .build();
                    return codec.encode("Settle", answer);
                })
                .key(request -> "payout-" + request.getId())
                .build(group, directory);
        return worker;
    }

    @Test
    void thePageQuotesTheTestedCode() throws IOException {
        String page = Files.readString(Path.of("../../../docs/guides/side-effects.md"));
        String sources = Files.readString(SOURCES.resolve("Payouts.java"))
                + Files.readString(SOURCES.resolve("SideEffectsPageIT.java"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
                .hasSize(3)
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    void eachPayoutIsPaidOnceThroughAWorkerOutageAndARestore(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (EmbeddedNode node = node("old", directory).start();
                GroupClient client = connect(node);
                ResultStream stream = follow(node)) {
            pay(client, "before the backup");
            for (int requests = 0; requests < 4; ) { // no worker runs
                requests += CODEC.events(stream.take(), PayoutRequested.class).size();
            }
            RecoverableData.of(node.config().dataDirectory()).backUp(backup);
            pay(client, "lost by the restore");

            settleTwo(node.streamOptions().build(), directory.resolve("position"), stream);
        }
        assertThat(bank.payees()).containsExactlyInAnyOrder("before the backup", "lost by the restore");
        long callsBeforeRestore = bank.calls("payout-1");
        assertThat(callsBeforeRestore).isGreaterThanOrEqualTo(2);

        try (EmbeddedNode node = WorkerIT.startRestored(node("restored", directory), PAYOUTS, backup.toByteArray());
                GroupClient client = connect(node);
                ResultStream stream = follow(node)) {
            pay(client, "after the restore");

            settleTwo(node.streamOptions().from(StreamOptions.OLDEST).build(), directory.resolve("new"), stream);
            byte[] contradiction = CODEC.encode(
                    "Settle", Settlement.newBuilder().setId(1).setPaid(false).build());
            assertThat(client.submit(contradiction).join().reply()).asString().contains("contradicts");
        }
        assertThat(bank.calls("payout-1")).isGreaterThan(callsBeforeRestore);
        assertThat(bank.payees())
                .containsExactlyInAnyOrder("before the backup", "lost by the restore", "after the restore");
    }

    /** Runs a worker until two payouts are settled, and all their requests are finished. */
    private void settleTwo(StreamOptions group, Path position, ResultStream stream) throws Exception {
        Worker worker = worker(group, position);
        WorkerIT.runInBackground(worker);
        try {
            List<Settlement> settled = new ArrayList<>();
            long sequence = 0;
            while (settled.size() < 2) {
                var result = stream.take();
                settled.addAll(CODEC.events(result, Settlement.class));
                sequence = result.sequence();
            }
            Await.reaches(
                    "the repeated requests", sequence, () -> worker.status().sequence());

            assertThat(settled).doesNotHaveDuplicates();
            assertThat(worker.status().rejected()).isZero();
        } finally {
            worker.stop();
        }
    }

    private static void pay(GroupClient client, String payee) {
        client.submit(CODEC.encode(
                        "Pay",
                        PayRequest.newBuilder().setIban(payee).setCents(500).build()))
                .join();
    }

    private static NodeBuilder node(String group, Path directory) {
        List<Integer> ports = FreePorts.find(2);
        return EmbeddedNode.builder()
                .group(group)
                .node("n1")
                .member("n1", "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1))
                .dataDirectory(directory.resolve(group))
                .variants(PAYOUTS);
    }

    private static ResultStream follow(EmbeddedNode node) {
        return ResultStream.open(node.streamOptions().from(StreamOptions.OLDEST).build());
    }

    private static GroupClient connect(EmbeddedNode node) {
        return GroupClient.connect(node.clientOptions().deadline(Await.TIMEOUT).build());
    }
}
