package io.dsfm.ratis.api.token;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import io.dsfm.ratis.access.CallerPolicy;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Status.Code;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates calls by their bearer tokens. No message contains a token.
 *
 * <p>Threading: thread-safe.
 */
public final class TokenAuthenticator implements AutoCloseable {

    public static final String HEADER = "authorization";

    /** The expiry of a caller without a token. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final Set<String> OPEN = Set.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch");
    private static final String SCHEME = "Bearer ";
    private static final int CACHED_CHARS_MAX = 8 << 20;
    private static final Caller NOBODY = new Caller("", Set.of(), "no token");

    /** Fits into the spare room of a log entry, has one encoding in UTF-8, and cannot break a log line. */
    private static final Pattern SUBJECT = Pattern.compile("[^\\p{Cc}\\p{Cs}]+");

    private static final int SUBJECT_CHARS_MAX = 255;

    /** A caller until the given time since the epoch, or the reason why there is none. */
    public record Verdict(
            Caller caller, long expiryMillis, @Nullable Refusal refusal) {}

    private record Verified(Verdict verdict, KeySet keys) {}

    private final CallerPolicy policy;
    private final KeyLoader loader;
    private final DefaultJWTClaimsVerifier<?> claimsVerifier;
    private final Cache<String, Verified> verified = CacheBuilder.newBuilder()
            .maximumWeight(CACHED_CHARS_MAX)
            .weigher((String header, Verified value) -> header.length())
            .build();

    /** Starts loading the keys; throws if they are in a file that is unusable. */
    public TokenAuthenticator(Tokens settings, CallerPolicy policy) throws ConfigException {
        this.policy = policy;
        JWTClaimsSet exact =
                new JWTClaimsSet.Builder().issuer(settings.issuer()).build();
        claimsVerifier = new DefaultJWTClaimsVerifier<>(settings.audience(), exact, Set.of("sub", "exp"));
        loader = new KeyLoader(settings);
    }

    /** Never blocks, and the future never fails. It is already complete unless keys have to be loaded. */
    public CompletableFuture<Verdict> authenticate(String method, Caller connection, List<String> authorization) {
        // A certificate needs a permission of its own, or that of a load balancer would admit everybody.
        boolean hasCertificate =
                !connection.name().isEmpty() && !connection.rights().isEmpty();
        if (OPEN.contains(method) || authorization.isEmpty() && hasCertificate) {
            return completedFuture(new Verdict(connection, NEVER, null));
        }
        String header = authorization.size() == 1 ? authorization.get(0) : "";
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return completedFuture(refused(Code.UNAUTHENTICATED, "send one header 'Authorization: Bearer TOKEN'"));
        }
        Verified known = verified.getIfPresent(header);
        if (known != null
                && known.keys.equals(loader.keys())
                && System.currentTimeMillis() < known.verdict.expiryMillis()) {
            return completedFuture(known.verdict);
        }
        try {
            return verify(header);
        } catch (BadJWTException e) {
            return completedFuture(refused(Code.UNAUTHENTICATED, "invalid token: " + e.getMessage()));
        } catch (ParseException | RuntimeException e) {
            return completedFuture(refused(Code.UNAUTHENTICATED, "invalid token: not a well-formed, signed JWT"));
        }
    }

    /** Checks the claims first, so that only a plausible token costs a signature check or a reload. */
    private CompletableFuture<Verdict> verify(String header) throws ParseException, BadJWTException {
        SignedJWT token = SignedJWT.parse(header.substring(SCHEME.length()).strip());
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw new BadJWTException("unsupported algorithm, accepted: RS, PS or ES with 256, 384 or 512");
        }
        Verdict claimed = read(token.getJWTClaimsSet());
        if (tryAccept(header, token, claimed)) {
            return completedFuture(claimed);
        }
        return loader.reload().thenApply(isLoaded -> {
            if (!isLoaded) {
                return refused(Code.UNAVAILABLE, "the token's key is unknown, and the keys cannot be loaded now");
            }
            return tryAccept(header, token, claimed)
                    ? claimed
                    : refused(Code.UNAUTHENTICATED, "invalid token: none of the issuer's keys has signed it");
        });
    }

    private Verdict read(JWTClaimsSet claims) throws BadJWTException {
        claimsVerifier.verify(claims, null);
        Instant expiry = claims.getExpirationTime().toInstant();
        if (!Instant.now().isBefore(expiry)) { // the library's tolerance for clock skew is wanted only for nbf
            throw new BadJWTException("expired at " + expiry);
        }
        String subject = claims.getSubject();
        if (subject.length() > SUBJECT_CHARS_MAX || !SUBJECT.matcher(subject).matches()) {
            throw new BadJWTException("the subject must have 1 to 255 characters, and no control characters");
        }
        return new Verdict(policy.ofToken(subject), expiry.toEpochMilli(), null);
    }

    private boolean tryAccept(String header, SignedJWT token, Verdict claimed) {
        KeySet keys = loader.keys();
        boolean isSigned = keys.verifies(token);
        if (isSigned) {
            verified.put(header, new Verified(claimed, keys));
        }
        return isSigned;
    }

    private static Verdict refused(Code code, String message) {
        return new Verdict(NOBODY, 0, new Refusal(code, message));
    }

    @Override
    public void close() {
        loader.close();
    }
}
