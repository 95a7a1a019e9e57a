package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
final class ClientThreadsTest {

    private static final int CLIENTS = 50;

    private final FakeGroup group = new FakeGroup();
    private final FakeNode node = group.addNode().listen();
    private final ClientThreads threads = ClientThreads.of(2);

    @AfterEach
    void close() {
        threads.close();
        group.close();
    }

    @Test
    void manyClientsAreAnsweredOnAFewThreads() {
        Set<String> names = new ConcurrentSkipListSet<>();
        List<GroupClient> clients = new ArrayList<>();
        for (int id = 1; id <= CLIENTS; id++) {
            clients.add(threads.connect(options(id)));
        }

        clients.forEach(client -> client.submit(new byte[1])
                .thenAccept(result -> names.add(Thread.currentThread().getName()))
                .join());
        clients.forEach(GroupClient::close);

        assertThat(group.executed()).hasSize(CLIENTS);
        assertThat(names).hasSizeBetween(1, 3); // and this one, if the answer was there before the continuation
        FakeGroup.eventually(() -> node.closedClients.size() == CLIENTS);
    }

    @Test
    void aClientThatIsClosedLeavesTheOthersTheirThread() {
        GroupClient first = threads.connect(options(1));
        GroupClient second = threads.connect(options(2));
        GroupClient third = threads.connect(options(3)); // there are two threads
        first.submit(new byte[1]).join();

        first.close();
        first.close();

        assertThat(second.submit(new byte[1]).join().requestNumber()).isEqualTo(1);
        assertThat(third.submit(new byte[1]).join().requestNumber()).isEqualTo(1);
        assertThatThrownBy(first.submit(new byte[1])::join).hasCauseInstanceOf(RefusedException.class);
        second.close();
        third.close();
    }

    @Test
    void closingTheThreadsClosesTheirClients() {
        GroupClient client = threads.connect(options(1));
        client.submit(new byte[1]).join();
        group.lead(null);
        CompletableFuture<Result> underWay = client.submit(new byte[1]);

        threads.close();

        assertThatThrownBy(underWay::join).hasCauseInstanceOf(GroupClientException.class);
        assertThatThrownBy(client.submit(new byte[1])::join).hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void refusesWhatIsNoNumberOfThreads() {
        assertThatThrownBy(() -> ClientThreads.of(0)).hasMessageContaining("threads=0, accepted: 1 to 1024");
    }

    private ClientOptions options(long id) {
        return new ClientOptions(List.of(node.hostPort()), FakeGroup.NAME, id, 4, Duration.ofSeconds(20));
    }
}
