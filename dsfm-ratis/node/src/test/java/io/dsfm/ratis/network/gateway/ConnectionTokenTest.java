package io.dsfm.ratis.network.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.TokenGrant;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.access.TokenVerifier.Denial;
import io.dsfm.ratis.network.access.TokenVerifier.Verification;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The transitions that {@link ConnectionToken} lists. The test plays the verifier, which is in the API port's module. */
final class ConnectionTokenTest {

    private static final Denial INVALID = new Denial("bad signature", false);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final AccessGuard guard = new AccessGuard(new Denials(new MetricRegistry()));
    private final Queue<CompletableFuture<Verification>> verifying = new ArrayDeque<>();
    /** What the client has received. */
    private final List<String> replies = new ArrayList<>();

    private @Nullable TokenVerifier verifier = new Verifier();
    private final ConnectionToken token = new ConnectionToken(
            () -> verifier,
            new RateLimitedWarning(),
            connection(),
            guard,
            () -> replies.add("welcome"),
            (reason, detail) -> replies.add(reason + ": " + detail));

    private final class Verifier implements TokenVerifier {
        @Override
        public CompletableFuture<Verification> verify(String jwt) {
            CompletableFuture<Verification> result = new CompletableFuture<>();
            verifying.add(result);
            return result;
        }

        @Override
        public int keyCount() {
            return 1;
        }

        @Override
        public @Nullable String loadFailure() {
            return null;
        }

        @Override
        public void close() {}
    }

    private Connection connection() {
        SendBudget budget = new SendBudget(1 << 20, () -> 1);
        GatewayMetrics metrics = new GatewayMetrics(new MetricRegistry(), new AtomicInteger(), budget);
        ConnectionPublisher publisher =
                new ConnectionPublisher(channel, () -> 1 << 20, budget, metrics, new RateLimitedWarning());
        return new Connection(channel, publisher, new SubmitGate(1 << 10, request -> null), guard);
    }

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private static TokenGrant grant(String subject, BooleanSupplier isSigned) {
        return new TokenGrant(new Caller(Tokens.PREFIX + subject, Set.of(Right.QUERY), ""), Long.MAX_VALUE, isSigned);
    }

    private static TokenGrant grant(String subject) {
        return grant(subject, () -> true);
    }

    private void send(Verification result) {
        token.onToken("jwt", false);
        verifying.remove().complete(result);
    }

    private void passOneSecond() {
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    private String welcomedCaller() {
        return token.describe(Welcome.newBuilder()).getTokenCaller();
    }

    @Test
    void aConnectionHasNoRightsWhileItsFirstTokenIsVerifiedAndThenOnlyTheTokens() {
        token.onToken("jwt", false);
        assertThat(guard.caller().rights()).isEmpty();
        assertThat(replies).isEmpty();

        verifying.remove().complete(grant("ann"));

        assertThat(guard.caller().rights()).containsExactly(Right.QUERY);
        assertThat(replies).containsExactly("welcome");
        assertThat(welcomedCaller()).isEqualTo("token:ann");
    }

    @Test
    void anInvalidFirstTokenEndsTheConnection() {
        send(INVALID);

        assertThat(replies).containsExactly("UNAUTHENTICATED: bad signature");
        assertThat(guard.caller().rights()).isEmpty();
    }

    @Test
    void aClientLearnsThatItMayRetryIfTheKeysAreUnavailable() {
        send(new Denial("no keys", true));

        assertThat(replies).containsExactly("TOKEN_KEYS_UNAVAILABLE: no keys");
    }

    @Test
    void aNodeWithoutAVerifierAcceptsNoToken() {
        verifier = null;

        token.onToken("jwt", false);

        assertThat(replies).containsExactly("UNAUTHENTICATED: this node accepts no tokens");
        assertThat(token.describe(Welcome.newBuilder()).getAcceptsTokens()).isFalse();
    }

    @Test
    void theFirstTokenMustPrecedeAllSessions() {
        token.onToken("jwt", true);

        assertThat(replies).singleElement().asString().startsWith("PROTOCOL_VIOLATION");
        assertThat(verifying).isEmpty();
    }

    @Test
    void aConnectionKeepsItsRightsDuringARenewalAndAfterAnInvalidOne() {
        send(grant("ann"));

        token.onToken("jwt", true);
        assertThat(guard.caller().rights()).containsExactly(Right.QUERY);
        verifying.remove().complete(INVALID);

        assertThat(replies).containsExactly("welcome", "welcome");
        assertThat(welcomedCaller()).isEqualTo("token:ann");
    }

    @Test
    void anotherSubjectEndsTheConnectionEvenIfBothTokensWereSentAtOnce() {
        token.onToken("first", false);
        token.onToken("second", false);

        verifying.remove().complete(grant("ann"));
        verifying.remove().complete(grant("bob"));

        assertThat(replies).containsExactly("welcome", "UNAUTHENTICATED: the new token has another subject");
        assertThat(guard.caller().identity()).isEqualTo("token:ann");
    }

    @Test
    void theConnectionEndsWithinASecondOfItsLatestToken() {
        AtomicBoolean isRenewalSigned = new AtomicBoolean(true);
        send(grant("ann", () -> false));
        send(grant("ann", isRenewalSigned::get));
        passOneSecond();
        assertThat(replies).containsExactly("welcome", "welcome");

        isRenewalSigned.set(false);
        passOneSecond();

        assertThat(replies).endsWith("UNAUTHENTICATED: the issuer has withdrawn the token's key");
    }
}
