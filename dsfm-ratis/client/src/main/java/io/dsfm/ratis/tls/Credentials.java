package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate chain and its private key.
 *
 * @param chain the leaf certificate first, then any intermediates
 */
record Credentials(List<X509Certificate> chain, PrivateKey key) {

    private static final byte[] PROBE = "probe".getBytes(StandardCharsets.US_ASCII);

    /**
     * Loads the files. Rejects a key that does not match the certificate, and a certificate that is not currently
     * valid.
     */
    static Credentials load(NamedFile certificate, NamedFile key) throws ConfigException {
        List<Problem> problems = new ArrayList<>();
        List<X509Certificate> chain = NamedFile.tryLoad(() -> Pem.certificates(certificate), problems);
        PrivateKey ofChain = NamedFile.tryLoad(() -> Pem.key(key), problems);
        if (chain == null || ofChain == null) {
            throw new ConfigException(problems);
        }
        X509Certificate leaf = chain.stream()
                .filter(candidate -> isPair(candidate, ofChain))
                .findFirst()
                .orElseThrow(() -> key.wrong(
                        "whose key does not match the certificate in " + certificate.path() + " (" + name(chain.get(0))
                                + ")",
                        "the key of the certificate in '" + certificate.key() + "'"));
        Credentials loaded = new Credentials(ordered(leaf, chain), ofChain);
        try {
            loaded.own().checkValidity();
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            throw certificate.wrong(
                    "a certificate that "
                            + (e instanceof CertificateExpiredException ? "has expired" : "is not valid yet") + ": "
                            + name(loaded.own()) + ", " + span(loaded.own()),
                    "a certificate that is valid now; this machine's clock shows " + Instant.now());
        }
        return loaded;
    }

    /** Returns the leaf followed by its issuers, as TLS sends them. Files have them in any order, and with duplicates. */
    private static List<X509Certificate> ordered(X509Certificate leaf, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>();
        for (X509Certificate next = leaf; next != null; ) {
            chain.add(next);
            X500Principal issuer = next.getIssuerX500Principal();
            next = all.stream()
                    .filter(other -> !chain.contains(other)
                            && other.getSubjectX500Principal().equals(issuer))
                    .findFirst()
                    .orElse(null);
        }
        return List.copyOf(chain);
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return name(own());
    }

    X509Certificate own() {
        return chain.get(0);
    }

    static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    static String span(X509Certificate certificate) {
        return "valid from " + certificate.getNotBefore().toInstant() + " to "
                + certificate.getNotAfter().toInstant();
    }

    /** Checks that the key matches the certificate by signing and verifying a probe. */
    private static boolean isPair(X509Certificate certificate, PrivateKey key) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(PROBE);
            Signature verifying = Signature.getInstance(algorithm);
            verifying.initVerify(certificate.getPublicKey());
            verifying.update(PROBE);
            return verifying.verify(signing.sign());
        } catch (GeneralSecurityException e) {
            return false; // the key types differ
        }
    }
}
