package io.dsfm.ratis.api.call;

import io.dsfm.ratis.tls.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds out who makes a call. Called on the port's event loop, and never blocks. */
public interface Authenticator {

    /** The request header that carries a token. */
    String HEADER = "authorization";

    /** A caller until the given time since the epoch, or the reason why there is none. */
    record Verdict(
            Caller caller, long expiryMillis, @Nullable Refusal refusal) {

        /** The expiry of a caller without a token. */
        public static final long NEVER = Long.MAX_VALUE;
    }

    /** Returns a future that never fails. It is already complete unless keys have to be loaded. */
    CompletableFuture<Verdict> authenticate(String method, Caller connection, List<String> authorization);
}
