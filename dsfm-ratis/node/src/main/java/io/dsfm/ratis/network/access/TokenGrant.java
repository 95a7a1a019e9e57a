package io.dsfm.ratis.network.access;

import io.dsfm.ratis.tls.Caller;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A verified token. Whatever outlives one call, such as a stream or a connection, must keep checking {@link #whyEnded}.
 *
 * <p>Threading: thread-safe.
 *
 * @param expiryMillis since the epoch, exclusive
 * @param isSigned whether one of the issuer's current keys has signed the token; cheap while they do not change
 */
public record TokenGrant(Caller caller, long expiryMillis, BooleanSupplier isSigned)
        implements TokenVerifier.Verification {

    /** How long a stream or a connection may outlive its token's key. */
    private static final long CHECK_MILLIS_MAX = 1_000;

    /** Returns why the token is no longer valid, or null while it is. */
    public @Nullable String whyEnded() {
        if (System.currentTimeMillis() >= expiryMillis) {
            return "the token has expired";
        }
        return isSigned.getAsBoolean() ? null : "the issuer has withdrawn the token's key";
    }

    /** Returns the time until {@link #whyEnded} is due again. */
    public long nextCheckMillis() {
        long nowMillis = System.currentTimeMillis();
        // Aligned, so that one wake-up of an event loop checks the tokens of all its connections.
        return Math.max(1, Math.min(CHECK_MILLIS_MAX - nowMillis % CHECK_MILLIS_MAX, expiryMillis - nowMillis));
    }
}
