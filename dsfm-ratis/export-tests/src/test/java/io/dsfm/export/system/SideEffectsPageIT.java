package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.system.shop.AuthorizationRequested;
import io.dsfm.export.system.shop.Decision;
import io.dsfm.export.system.shop.OrderId;
import io.dsfm.export.system.shop.PlaceRequest;
import io.dsfm.export.system.shop.ShopProto;
import io.dsfm.export.worker.Worker;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.service.Rejection;
import io.dsfm.service.Services;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.service.testkit.ServiceTester;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of the guide to side effects. */
@Timeout(180)
final class SideEffectsPageIT {

    private static final Path SOURCES = Path.of("src/test/java/io/dsfm/export/system");
    private static final PlaceRequest ORDER =
            PlaceRequest.newBuilder().setCard("card").setCents(500).build();

    interface Bank {
        boolean authorize(String key, PlaceRequest order);
    }

    private static Worker worker(Bank bank, List<HostPort> addresses, Path directory) {
        ServiceCodec codec = ServiceCodec.of(ShopProto.class);
        Worker worker = Worker.builder("payments", codec, AuthorizationRequested.class, (request, key) -> {
                    boolean isApproved = bank.authorize(key, request.getOrder());
                    Decision decision = Decision.newBuilder()
                            .setId(request.getId())
                            .setApproved(isApproved)
                            .build();
                    return codec.encode("Decide", decision);
                })
                .build(StreamOptions.builder(addresses).build(), directory);
        return worker;
    }

    @Test
    void thePageQuotesTheTestedCode() throws IOException {
        String page = Files.readString(Path.of("../../docs/guides/side-effects.md"));
        String sources = Files.readString(SOURCES.resolve("Shop.java"))
                + Files.readString(SOURCES.resolve("SideEffectsPageIT.java"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
                .hasSize(3)
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block.group(1)));
    }

    @Test
    void aRepeatedEventLeadsToOneDecision(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.find(2);
        ServiceCodec codec = ServiceCodec.of(ShopProto.class);
        List<String> keys = new CopyOnWriteArrayList<>();
        Bank bank = (key, order) -> keys.add(key);
        try (EmbeddedNode node = EmbeddedNode.builder()
                        .group("shop")
                        .node("n1")
                        .member("n1", "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1))
                        .dataDirectory(directory.resolve("node"))
                        .variants(Services.variant(Shop.class, "heap"))
                        .start();
                GroupClient customer = connect(node);
                ResultStream stream =
                        ResultStream.open(node.streamOptions().from(1).build())) {
            customer.submit(codec.encode("Place", ORDER)).join();
            stream.take();

            for (int start = 0; start < 2; start++) {
                Worker worker =
                        worker(bank, node.streamOptions().build().addresses(), directory.resolve("position" + start));
                WorkerIT.runInBackground(worker);
                Await.until("the answer", () -> worker.status().finished() == 1);
                worker.stop();
            }
            customer.submit(codec.encode("Place", ORDER)).join();

            assertThat(keys).containsExactly(keys.get(0), keys.get(0));
            assertThat(codec.events(stream.take()))
                    .containsExactly(
                            Decision.newBuilder().setId(1).setApproved(true).build());
            assertThat(codec.events(stream.take(), AuthorizationRequested.class))
                    .hasSize(1);
        }
    }

    @Test
    void anAnswerAfterTheTimeoutChangesNothing() {
        try (ServiceTester shop = ServiceTester.of(Shop.class)) {
            Decision.Builder decision = Decision.newBuilder()
                    .setId(shop.call("Place", ORDER, OrderId.class).getId());

            shop.restart().advance(Duration.ofMinutes(10));

            assertThat(shop.events()).containsExactly(decision.build());
            assertThatThrownBy(
                            () -> shop.call("Decide", decision.setApproved(true).build()))
                    .isInstanceOf(Rejection.class);
            assertThat(shop.events()).isEmpty();
        }
    }

    private static GroupClient connect(EmbeddedNode node) {
        return GroupClient.connect(node.clientOptions().deadline(Await.TIMEOUT).build());
    }
}
