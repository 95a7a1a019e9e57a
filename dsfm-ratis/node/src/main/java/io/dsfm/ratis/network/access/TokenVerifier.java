package io.dsfm.ratis.network.access;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Verifies bearer tokens for the client port and the API port, and keeps the issuer's keys up to date. It is implemented
 * beside the API port, so that a node without tokens loads none of its libraries.
 *
 * <p>Threading: thread-safe; no method blocks.
 */
public interface TokenVerifier extends AutoCloseable {

    /** The result of a verification. */
    sealed interface Verification permits TokenGrant, Denial {}

    /**
     * A token that was not accepted.
     *
     * @param reason never contains the token
     * @param isTemporary whether the token may be valid, but the keys cannot be loaded now
     */
    record Denial(String reason, boolean isTemporary) implements Verification {}

    /** Verifies a JWT. The future never fails, and is already complete unless keys have to be loaded. */
    CompletableFuture<Verification> verify(String token);

    /** Returns the number of keys that tokens may be signed with. */
    int keyCount();

    /** Returns why the last attempt to load the keys failed, or null if it did not. */
    @Nullable
    String loadFailure();

    @Override
    void close();
}
