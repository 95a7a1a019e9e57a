package io.dsfm.ratis.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The validity periods of the certificates on which a node's connections depend.
 *
 * <p>The JDK does not check the dates of a CA that it trusts, but browsers, OpenSSL and Go do. Such a CA therefore counts
 * towards the expiry, but does not make the node unready.
 *
 * @param enforced the node's certificate and its issuers, up to but excluding the first trusted one
 * @param issuers the remaining issuers, up to the root
 * @param clientAuthorities the other trusted CAs, if clients need certificates
 */
record Validity(
        List<X509Certificate> enforced, List<X509Certificate> issuers, List<X509Certificate> clientAuthorities) {

    private static final Duration SOON = Duration.ofDays(30);
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(Validity::expiry);

    static Validity of(List<X509Certificate> chain, List<X509Certificate> trusted, boolean hasClientCertificates) {
        List<X509Certificate> enforced = new ArrayList<>(List.of(chain.get(0)));
        List<X509Certificate> issuers = new ArrayList<>();
        X509Certificate at = chain.get(0);
        while (!isIssuedBy(at, at)) {
            X509Certificate anchor = issuer(at, trusted);
            X509Certificate next = anchor == null ? issuer(at, chain) : anchor;
            if (next == null || enforced.contains(next) || issuers.contains(next)) {
                break;
            }
            (anchor == null && issuers.isEmpty() ? enforced : issuers).add(next);
            at = next;
        }
        List<X509Certificate> others = trusted.stream()
                .filter(authority -> hasClientCertificates && !isRenewed(authority, trusted))
                .toList();
        return new Validity(enforced, issuers, others);
    }

    /** Returns the issuer that lasts longest, because a CA that was renewed with the same key may be listed twice. */
    private static @Nullable X509Certificate issuer(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> isIssuedBy(certificate, candidate))
                .max(BY_EXPIRY)
                .orElse(null);
    }

    private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static boolean isRenewed(X509Certificate authority, List<X509Certificate> trusted) {
        return trusted.stream()
                .anyMatch(other -> other.getPublicKey().equals(authority.getPublicKey())
                        && BY_EXPIRY.compare(other, authority) > 0);
    }

    /** Returns the certificate that expires first. An expired CA that this node's certificate does not need is a leftover. */
    X509Certificate first(Instant now) {
        return Stream.of(
                        enforced.stream(),
                        issuers.stream(),
                        clientAuthorities.stream().filter(authority -> !now.isAfter(expiry(authority))))
                .flatMap(certificates -> certificates)
                .min(BY_EXPIRY)
                .orElseThrow();
    }

    /** Returns why other nodes and clients reject this node at that time, or null if they do not. */
    @Nullable
    String problem(Instant now) {
        for (X509Certificate certificate : enforced) {
            if (now.isAfter(expiry(certificate))
                    || now.isBefore(certificate.getNotBefore().toInstant())) {
                return describe(certificate, now);
            }
        }
        return null;
    }

    /** Returns a warning if a certificate expires soon or has expired; empty otherwise. */
    String warning(Instant now) {
        X509Certificate first = first(now);
        return now.plus(SOON).isAfter(expiry(first)) ? describe(first, now) : "";
    }

    private String describe(X509Certificate certificate, Instant now) {
        return role(certificate) + state(certificate, now) + "; replace the file, which needs no restart: certificate="
                + Credentials.name(certificate) + ", expires=" + expiry(certificate);
    }

    private String role(X509Certificate certificate) {
        if (certificate.equals(enforced.get(0))) {
            return "this node's certificate";
        }
        boolean isOwnIssuer = enforced.contains(certificate) || issuers.contains(certificate);
        return isOwnIssuer ? "a CA of this node's certificate" : "a CA in tls.trust";
    }

    private static String state(X509Certificate certificate, Instant now) {
        if (now.isAfter(expiry(certificate))) {
            return " has expired";
        }
        return now.isBefore(certificate.getNotBefore().toInstant()) ? " is not valid yet" : " expires soon";
    }

    static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
