package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.SessionOpened;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How clients with random and with fixed ids differ. */
final class RandomIdTest {

    private final ClientOptions.Builder builder = ClientOptions.builder("127.0.0.1:8101");
    private final ClientOptions options = builder.build();

    @Test
    void onlyTheFirstClientOfABuilderGetsItsRandomId() {
        assertThat(options.with(null).forNewClient().clientId()).isEqualTo(options.clientId());

        assertThat(options.forNewClient().clientId()).isNotEqualTo(options.clientId());
        assertThat(builder.build().forNewClient().clientId()).isNotEqualTo(options.clientId());
    }

    @Test
    void anExplicitIdIsKeptEvenIfItWasRandomOnce() {
        long id = options.forNewClient().clientId();
        ClientOptions fixed = builder.clientId(id).build();

        assertThat(fixed).isEqualTo(options);
        assertThat(fixed.forNewClient().clientId()).isEqualTo(id);
        assertThat(fixed.forNewClient().clientId()).isEqualTo(id);
    }

    @Test
    void onlyAFixedIdCanHaveBeenForgotten() {
        assertThat(readyIfForgotten(false)).isCompletedWithValue(GroupClient.UNKNOWN_NUMBER);
        assertThat(readyIfForgotten(true)).isCompletedWithValue(0L);
    }

    private static CompletableFuture<Long> readyIfForgotten(boolean isIdNew) {
        ClientSession session = new ClientSession(7, 1, 1, new SubmitQueue(1));
        session.onOpened(SessionOpened.newBuilder()
                .setClientId(7)
                .setCorrelationId(1)
                .setSessionId(1)
                .setMayBeForgotten(true)
                .build());
        PendingOpenTracker openings = new PendingOpenTracker(isIdNew);
        CompletableFuture<Long> ready = new CompletableFuture<>();
        openings.add(ready, ClientClock.NEVER);
        openings.complete(session, 0, new ConnectionState("", FailureCode.NONE));
        return ready;
    }
}
