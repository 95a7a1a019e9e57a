package io.dsfm.ratis.api.token;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.network.access.TokenGrant;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.access.TokenVerifier.Denial;
import io.dsfm.ratis.network.access.TokenVerifier.Verification;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Status.Code;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the API port's calls by their bearer tokens. No message contains a token.
 *
 * <p>Threading: thread-safe.
 */
public record TokenAuthenticator(TokenVerifier verifier) {

    public static final String HEADER = "authorization";

    private static final Set<String> OPEN = Set.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch");
    private static final String SCHEME = "Bearer ";
    private static final Caller NOBODY = new Caller("", Set.of(), "no token");

    /**
     * A caller, or the reason why there is none.
     *
     * @param grant null if the caller has no token
     */
    public record Verdict(
            Caller caller,
            @Nullable TokenGrant grant,
            @Nullable Refusal refusal) {}

    /** Never blocks, and the future never fails. It is already complete unless keys have to be loaded. */
    public CompletableFuture<Verdict> authenticate(String method, Caller connection, List<String> authorization) {
        // A certificate needs a permission of its own, or that of a load balancer would admit everybody.
        boolean hasCertificate =
                !connection.name().isEmpty() && !connection.rights().isEmpty();
        if (OPEN.contains(method) || authorization.isEmpty() && hasCertificate) {
            return completedFuture(new Verdict(connection, null, null));
        }
        String header = authorization.size() == 1 ? authorization.get(0) : "";
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return completedFuture(refused(Code.UNAUTHENTICATED, "send one header 'Authorization: Bearer TOKEN'"));
        }
        return verifier.verify(header.substring(SCHEME.length()).strip()).thenApply(TokenAuthenticator::verdict);
    }

    private static Verdict verdict(Verification result) {
        if (result instanceof TokenGrant grant) {
            return new Verdict(grant.caller(), grant, null);
        }
        Denial denial = (Denial) result;
        return refused(denial.isTemporary() ? Code.UNAVAILABLE : Code.UNAUTHENTICATED, denial.reason());
    }

    private static Verdict refused(Code code, String message) {
        return new Verdict(NOBODY, null, new Refusal(code, message));
    }
}
