package io.dsfm.check.run;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.client.ClientToken;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets clients act as the callers of a test kit, with tokens from a key that exists only for this run. */
final class CallerTokens {

    private static final String ISSUER = "dsfm-check";
    private static final Duration LIFETIME = Duration.ofDays(1);
    private static final int KEY_BITS = 2_048;

    private final Path keyFile;
    /** Null if all calls are anonymous, so that the nodes need not verify tokens. */
    private final @Nullable KeyPair key;

    CallerTokens(Set<String> callers, Path directory) throws CommandException, IOException {
        for (String caller : callers) {
            if (!caller.startsWith(Tokens.PREFIX)) {
                throw CommandException.usage(
                        "the kit has the caller '" + caller + "', which needs a client certificate;"
                                + " accepted: callers with a token, such as 'token:ann'");
            }
        }
        keyFile = directory.resolve("token-key.pem").toAbsolutePath();
        key = callers.isEmpty() ? null : createKey(keyFile);
    }

    private static KeyPair createKey(Path publicKeyFile) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(KEY_BITS);
            KeyPair created = generator.generateKeyPair();
            String encoded =
                    Base64.getMimeEncoder().encodeToString(created.getPublic().getEncoded());
            Files.writeString(publicKeyFile, "-----BEGIN PUBLIC KEY-----\n" + encoded + "\n-----END PUBLIC KEY-----\n");
            return created;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create a key for the tokens of the kit's callers: " + e, e);
        }
    }

    private static String sign(String subject, KeyPair key) throws JOSEException {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience(ISSUER)
                .subject(subject)
                .claim("exp", Instant.now().plus(LIFETIME).getEpochSecond())
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims);
        token.sign(new RSASSASigner(key.getPrivate()));
        return token.serialize();
    }

    /** Makes a node accept the tokens, if there are any. */
    Network configure(Network network) {
        if (key == null) {
            return network;
        }
        return network.withCallers(
                true, new Tokens(ISSUER, ISSUER, keyFile.toString(), Duration.ofMinutes(1), true, List.of()));
    }

    /** Returns a new token, or null for the anonymous caller. */
    @Nullable
    ClientToken of(String caller) {
        if (caller.isEmpty()) {
            return null;
        }
        if (key == null || !caller.startsWith(Tokens.PREFIX)) {
            throw new IllegalStateException(
                    "unexpected caller: caller='" + caller + "', accepted: one that starts with '" + Tokens.PREFIX
                            + "', from a generator that has callers among its first calls");
        }
        try {
            return ClientToken.of(sign(caller.substring(Tokens.PREFIX.length()), key));
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot sign a token: caller=" + caller, e);
        }
    }
}
