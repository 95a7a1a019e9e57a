package io.dsfm.ratis.api.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The issuer's RSA and EC public keys. There are no shared secrets, so a token cannot choose an algorithm that uses one.
 *
 * <p>Source: RFC 7517, section 5, which says to ignore the keys that are not understood.
 *
 * @param skipped the number of keys that are malformed, too weak, of an unknown kind, or not for signatures
 */
record KeySet(List<JWK> keys, int skipped) {

    static final KeySet NONE = new KeySet(List.of(), 0);

    private static final int RSA_BITS_MIN = 2_048;
    private static final Set<Curve> CURVES = Set.of(Curve.P_256, Curve.SECP256K1, Curve.P_384, Curve.P_521);
    /** At the start of a line, or right after another block. Anything else in front of it comments the key out. */
    private static final Pattern PEM_BEGIN =
            Pattern.compile("(?m)(?:^\\h*|(?<=^\\h{0,80}-----END [A-Z0-9 ]{1,40}-----))-----BEGIN ");

    private static final Pattern PEM = Pattern.compile("(?s)([A-Z0-9 ]+)-----(.*)-----END \\1-----");

    /** Parses a JWKS or PEM; throws if the text as a whole is malformed or cut short. */
    static KeySet parse(String text) throws IOException {
        List<Optional<JWK>> all = text.stripLeading().startsWith("{") ? parseJwks(text) : parsePem(text);
        List<JWK> usable =
                all.stream().flatMap(Optional::stream).filter(KeySet::isUsable).toList();
        return new KeySet(usable, all.size() - usable.size());
    }

    /** Whether the text has nothing but comments, like a PEM file whose last key was removed. */
    static boolean isBlank(String text) {
        return text.lines().allMatch(line -> line.isBlank() || line.startsWith("#"));
    }

    private static boolean isUsable(JWK key) {
        boolean isStrong = key instanceof ECKey ec
                ? CURVES.contains(ec.getCurve())
                : key instanceof RSAKey && key.size() >= RSA_BITS_MIN;
        return isStrong && !KeyUse.ENCRYPTION.equals(key.getKeyUse());
    }

    private static List<Optional<JWK>> parseJwks(String text) throws IOException {
        try {
            if (JSONObjectUtils.parse(text).get("keys") instanceof List<?> keys) {
                return keys.stream().map(KeySet::parseJwk).toList();
            }
        } catch (ParseException e) {
            throw new IOException("the JWKS is malformed or cut short", e);
        }
        throw new IOException("the JSON is not a JWKS, because it has no list 'keys'");
    }

    private static Optional<JWK> parseJwk(@Nullable Object item) {
        if (!(item instanceof Map<?, ?> members)) {
            return Optional.empty();
        }
        Map<String, Object> json = new HashMap<>();
        members.forEach((name, value) -> json.put(String.valueOf(name), value));
        try {
            return Optional.of(JWK.parse(json));
        } catch (ParseException | RuntimeException notUnderstood) {
            return Optional.empty();
        }
    }

    private static List<Optional<JWK>> parsePem(String text) throws IOException {
        String[] parts = PEM_BEGIN.split(text, -1);
        if (parts.length == 1 && !text.contains("-----BEGIN ")) {
            throw new IOException(
                    isBlank(text)
                            ? "it is empty; to have no keys, write {\"keys\": []}"
                            : "it is neither a JWKS nor PEM");
        }
        List<Optional<JWK>> keys = new ArrayList<>();
        for (int i = 1; i < parts.length; i++) {
            Matcher block = PEM.matcher(parts[i]);
            if (!block.lookingAt()) {
                throw new IOException("a PEM block is cut short");
            }
            keys.add(parseBlock(block.group(1), block.group(2)));
        }
        return keys;
    }

    private static Optional<JWK> parseBlock(String label, String body) {
        try {
            PublicKey key = decode(label, Base64.getMimeDecoder().decode(body));
            if (key instanceof RSAPublicKey rsa) {
                return Optional.of(new RSAKey.Builder(rsa).build());
            }
            return key instanceof ECPublicKey ec
                    ? Optional.of(new ECKey.Builder(Curve.forECParameterSpec(ec.getParams()), ec).build())
                    : Optional.empty();
        } catch (GeneralSecurityException | RuntimeException notUnderstood) {
            return Optional.empty();
        }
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
        } catch (JOSEException | RuntimeException otherAlgorithm) {
            return false;
        }
    }

    private static boolean agree(@Nullable Object ofKey, @Nullable Object ofToken) {
        return ofKey == null || ofToken == null || ofKey.equals(ofToken);
    }
}
