package io.dsfm.ratis.api.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.SignedJWT;
import io.dsfm.ratis.config.Tokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The issuer's RSA and EC public keys. There are no shared secrets, so a token cannot choose an algorithm that uses one. */
record KeySet(List<JWK> keys) {

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int BYTES_MAX = 1 << 20;
    private static final int RSA_BITS_MIN = 2_048;
    private static final Pattern PEM = Pattern.compile("-----BEGIN (PUBLIC KEY|CERTIFICATE)-----([^-]+)-----END");

    /** Reads {@link Tokens#keys}. Blocks. */
    static KeySet load(String source) throws IOException {
        try {
            String text = Tokens.isAddress(source)
                    ? new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, BYTES_MAX)
                            .retrieveResource(URI.create(source).toURL())
                            .getContent()
                    : Files.readString(Path.of(source));
            List<JWK> all = text.contains("\"keys\"") ? JWKSet.parse(text).getKeys() : parsePem(text);
            List<JWK> usable = all.stream()
                    .filter(key -> key instanceof ECKey || key instanceof RSAKey && key.size() >= RSA_BITS_MIN)
                    .filter(key -> !KeyUse.ENCRYPTION.equals(key.getKeyUse()))
                    .toList();
            if (usable.isEmpty()) {
                throw new IOException("no usable key");
            }
            return new KeySet(usable);
        } catch (ParseException | GeneralSecurityException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static List<JWK> parsePem(String text) throws GeneralSecurityException {
        List<JWK> keys = new ArrayList<>();
        for (Matcher block = PEM.matcher(text); block.find(); ) {
            PublicKey key = decode(block.group(1), Base64.getMimeDecoder().decode(block.group(2)));
            if (key instanceof RSAPublicKey rsa) {
                keys.add(new RSAKey.Builder(rsa).build());
            } else if (key instanceof ECPublicKey ec) {
                keys.add(new ECKey.Builder(Curve.forECParameterSpec(ec.getParams()), ec).build());
            }
        }
        return keys;
    }

    private static PublicKey decode(String label, byte[] der) throws GeneralSecurityException {
        if (label.equals("CERTIFICATE")) {
            return X509CertUtils.parseWithException(der).getPublicKey();
        }
        try {
            return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(der));
        } catch (InvalidKeySpecException notRsa) {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der));
        }
    }

    boolean verifies(SignedJWT token) {
        JWSHeader header = token.getHeader();
        return keys.stream()
                .anyMatch(key -> agree(key.getKeyID(), header.getKeyID())
                        && agree(key.getAlgorithm(), header.getAlgorithm())
                        && verifies(key, token));
    }

    private static boolean verifies(JWK key, SignedJWT token) {
        try {
            return token.verify(key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
        } catch (JOSEException otherAlgorithm) {
            return false;
        }
    }

    private static boolean agree(@Nullable Object ofKey, @Nullable Object ofToken) {
        return ofKey == null || ofToken == null || ofKey.equals(ofToken);
    }
}
