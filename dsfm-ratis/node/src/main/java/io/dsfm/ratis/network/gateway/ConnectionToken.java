package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.network.access.TokenGrant;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.access.TokenVerifier.Denial;
import io.dsfm.ratis.network.access.TokenVerifier.Verification;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The bearer token of one connection.
 *
 * <pre>
 * none      -> verifying   a Hello has a token; from here on, the certificate's or anonymous rights are gone
 * verifying -> granted     it is valid, and the client gets a Welcome with its name
 * granted   -> granted     a later token of the same subject replaces it if valid, and is ignored otherwise
 * any       -> Goodbye     the first token is invalid, the subject changes, or the token expires or loses its key
 * </pre>
 *
 * <p>Threading: the connection's event loop.
 *
 * <p>Invariants: all sessions of a connection have the same caller.
 */
final class ConnectionToken {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionToken.class);
    private static final Caller UNVERIFIED = new Caller("", Set.of(), "the token is not verified yet");

    /** Supplies null if the node accepts no tokens. */
    private final Supplier<@Nullable TokenVerifier> verifiers;

    private final RateLimitedWarning warning;
    private final Connection connection;
    private final AccessGuard guard;
    private final Runnable welcome;
    private final BiConsumer<GoodbyeReason, String> goodbye;
    private @Nullable TokenGrant grant;

    ConnectionToken(
            Supplier<@Nullable TokenVerifier> verifiers,
            RateLimitedWarning warning,
            Connection connection,
            AccessGuard guard,
            Runnable welcome,
            BiConsumer<GoodbyeReason, String> goodbye) {
        this.verifiers = verifiers;
        this.warning = warning;
        this.connection = connection;
        this.guard = guard;
        this.welcome = welcome;
        this.goodbye = goodbye;
    }

    /** Returns the welcome with its fields about tokens. */
    Welcome.Builder describe(Welcome.Builder reply) {
        return reply.setAcceptsTokens(verifiers.get() != null)
                .setTokenCaller(grant == null ? "" : grant.caller().identity());
    }

    /** Handles a {@code Hello} with a token, which is answered once the token is verified. */
    void onToken(String token, boolean hasSessions) {
        TokenVerifier verifier = verifiers.get();
        if (verifier == null) {
            goodbye.accept(GoodbyeReason.UNAUTHENTICATED, "this node accepts no tokens");
        } else if (grant == null && hasSessions) {
            goodbye.accept(GoodbyeReason.PROTOCOL_VIOLATION, "the first token must precede all sessions and inputs");
        } else {
            if (grant == null) {
                guard.admit(UNVERIFIED);
            }
            var unused = verifier.verify(token).thenAccept(result -> connection.execute(() -> onVerified(result)));
        }
    }

    private void onVerified(Verification result) {
        TokenGrant before = grant;
        if (result instanceof Denial denial) {
            onDenied(denial);
        } else if (result instanceof TokenGrant next) {
            if (before == null) {
                guard.admit(next.caller());
                connection.schedule(next.nextCheckMillis(), this::check);
            } else if (!before.caller().identity().equals(next.caller().identity())) {
                goodbye.accept(GoodbyeReason.UNAUTHENTICATED, "the new token has another subject");
                return;
            }
            grant = next;
            welcome.run();
        }
    }

    private void onDenied(Denial denial) {
        String text = "refused a token: " + connection.describeCaller() + ", " + denial.reason();
        warning.log(LOG, Level.WARN, "token", text);
        if (grant != null) {
            welcome.run(); // a bad renewal must not end a backup that the previous token can finish
        } else {
            goodbye.accept(
                    denial.isTemporary() ? GoodbyeReason.TOKEN_KEYS_UNAVAILABLE : GoodbyeReason.UNAUTHENTICATED,
                    denial.reason());
        }
    }

    private void check() {
        if (grant == null) {
            return;
        }
        String why = grant.whyEnded();
        if (why == null) {
            connection.schedule(grant.nextCheckMillis(), this::check);
        } else {
            goodbye.accept(GoodbyeReason.UNAUTHENTICATED, why);
        }
    }
}
