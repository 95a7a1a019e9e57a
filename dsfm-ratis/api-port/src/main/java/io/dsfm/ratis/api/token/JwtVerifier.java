package io.dsfm.ratis.api.token;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.TokenGrant;
import io.dsfm.ratis.network.access.TokenVerifier;
import java.text.ParseException;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the claims and the signature of JWTs.
 *
 * <p>Threading: thread-safe.
 */
public final class JwtVerifier implements TokenVerifier {

    private static final int CACHED_CHARS_MAX = 8 << 20;
    private static final int TOKEN_CHARS_MAX = 64 << 10;
    private static final int REASON_CHARS_MAX = 300;

    /** Fits into the spare room of a log entry, has one encoding in UTF-8, and cannot break a log line. */
    private static final Pattern SUBJECT = Pattern.compile("[^\\p{Cc}\\p{Cs}]+");

    private static final int SUBJECT_CHARS_MAX = 255;

    private final Tokens settings;
    private final CallerPolicy policy;
    private final KeyLoader loader;
    private final DefaultJWTClaimsVerifier<?> claimsVerifier;
    private final Cache<String, TokenGrant> verified = CacheBuilder.newBuilder()
            .maximumWeight(CACHED_CHARS_MAX)
            .weigher((String token, TokenGrant grant) -> token.length())
            .build();

    /**
     * Starts loading the keys.
     *
     * @param requiresFile whether to throw if the keys are in a file that is unusable
     */
    public JwtVerifier(Tokens settings, CallerPolicy policy, boolean requiresFile) throws ConfigException {
        this.settings = settings;
        this.policy = policy;
        JWTClaimsSet exact =
                new JWTClaimsSet.Builder().issuer(settings.issuer()).build();
        claimsVerifier = new DefaultJWTClaimsVerifier<>(exact, Set.of("sub", "exp"));
        loader = new KeyLoader(settings, requiresFile);
    }

    @Override
    public CompletableFuture<Verification> verify(String token) {
        TokenGrant known = verified.getIfPresent(token);
        if (known != null && known.whyEnded() == null) {
            return completedFuture(known);
        }
        try {
            return verifySignature(token, readClaims(token));
        } catch (BadJWTException e) {
            return completedFuture(invalid(String.valueOf(e.getMessage())));
        } catch (ParseException | RuntimeException e) {
            return completedFuture(invalid("not a well-formed, signed JWT"));
        }
    }

    /** Runs first, so that only a plausible token costs a signature check or a reload. */
    private TokenGrant readClaims(String text) throws ParseException, BadJWTException {
        if (text.length() > TOKEN_CHARS_MAX) {
            throw new BadJWTException("longer than " + TOKEN_CHARS_MAX + " characters");
        }
        SignedJWT token = SignedJWT.parse(text);
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw new BadJWTException("unsupported algorithm, accepted: RS, PS or ES with 256, 384 or 512");
        }
        JWTClaimsSet claims = token.getJWTClaimsSet();
        claimsVerifier.verify(claims, null);
        requireAudience(claims);
        Instant expiry = claims.getExpirationTime().toInstant();
        if (!Instant.now().isBefore(expiry)) { // the library's tolerance for clock skew is wanted only for nbf
            throw new BadJWTException("expired at " + expiry);
        }
        String subject = claims.getSubject();
        if (subject.length() > SUBJECT_CHARS_MAX || !SUBJECT.matcher(subject).matches()) {
            throw new BadJWTException("the subject must have 1 to 255 characters, and no control characters");
        }
        return new TokenGrant(policy.ofToken(subject), expiry.toEpochMilli(), new Signature(token)::isValid);
    }

    /**
     * Cognito's access tokens name their application in {@code client_id}. For other issuers, that claim and {@code azp}
     * only say who asked for the token, which may be meant for any service.
     */
    private void requireAudience(JWTClaimsSet claims) throws BadJWTException {
        if (claims.getClaim("aud") == null && "access".equals(claims.getClaim("token_use"))) {
            boolean isOurs = claims.getClaim("client_id") instanceof String client
                    && (client.equals(settings.audience()) || settings.clients().contains(client));
            if (!isOurs) {
                throw new BadJWTException(
                        "meant for another application: its client_id is in neither tokens.audience nor tokens.clients");
            }
        } else if (!claims.getAudience().contains(settings.audience())) {
            throw new BadJWTException("meant for another application: aud=" + claims.getAudience()
                    + " lacks the value of tokens.audience");
        }
    }

    private CompletableFuture<Verification> verifySignature(String token, TokenGrant claimed) {
        if (tryAccept(token, claimed)) {
            return completedFuture(claimed);
        }
        return loader.reload().thenApply(isLoaded -> {
            if (tryAccept(token, claimed)) {
                return claimed;
            }
            return isLoaded
                    ? invalid("none of the issuer's keys has signed it")
                    : new Denial("the token's key is unknown, and the keys cannot be loaded now", true);
        });
    }

    private boolean tryAccept(String token, TokenGrant claimed) {
        boolean isSigned = claimed.isSigned().getAsBoolean();
        if (isSigned) {
            verified.put(token, claimed);
        }
        return isSigned;
    }

    /** The reason may quote unsigned claims, and is logged. */
    private static Denial invalid(String reason) {
        String brief = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
        return new Denial("invalid token: " + brief.replaceAll("[\\p{Cc}\\p{Cs}]", "?"), false);
    }

    @Override
    public int keyCount() {
        return loader.keys().keys().size();
    }

    @Override
    public @Nullable String loadFailure() {
        return loader.failure();
    }

    @Override
    public void close() {
        loader.close();
    }

    /** A token's signature, which is checked again whenever the keys have changed. */
    private final class Signature {
        private final SignedJWT token;
        private volatile @Nullable KeySet verifiedWith;

        Signature(SignedJWT token) {
            this.token = token;
        }

        boolean isValid() {
            KeySet keys = loader.keys();
            boolean isValid = keys.equals(verifiedWith) || keys.verifies(token);
            if (isValid) {
                verifiedWith = keys;
            }
            return isValid;
        }
    }
}
