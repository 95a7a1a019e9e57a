package io.dsfm.ratis.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and matches the subject alternative names of certificates. */
final class AlternativeNames {

    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int IP = 7;
    private static final Pattern HOST = Pattern.compile("[a-z0-9._*-]{1,255}");
    private static final Pattern VISIBLE = Pattern.compile("[!-~]{1,255}");

    private AlternativeNames() {}

    /**
     * Returns the URI that identifies a node in its certificate. The URI is unique to the node and its group, so the
     * certificate works for that node only, on any host.
     */
    static String ofNode(String group, String node) {
        return "dsfm:" + group + "/" + node;
    }

    /** Whether the certificate has the node's URI. */
    static boolean areOfNode(X509Certificate certificate, String identity) {
        return texts(certificate, URI).contains(identity);
    }

    /** Returns the certificate's first URI with the given prefix, or null. */
    static @Nullable String ofNodeLike(X509Certificate certificate, String prefix) {
        return texts(certificate, URI).stream()
                .filter(name -> name.startsWith(prefix))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a client's name: the certificate's URI or, if it has none, its DNS name. Returns null if there is no such
     * name, or if there are several and the name would be ambiguous.
     */
    static @Nullable String ofClient(X509Certificate certificate) {
        Set<String> uris = Set.copyOf(texts(certificate, URI));
        Set<String> names = uris.isEmpty() ? Set.copyOf(hosts(certificate)) : uris;
        // A CA may not validate DNS names, so make sure that a DNS name cannot pose as a URI.
        Pattern form = uris.isEmpty() ? HOST : VISIBLE;
        String name = names.size() == 1 ? names.iterator().next() : "";
        return form.matcher(name).matches() ? name : null;
    }

    /** Whether the certificate passes host name verification for {@code host}. */
    static boolean areOfHost(X509Certificate certificate, String host) {
        if (isAddress(host)) {
            InetAddress wanted = address(host);
            return wanted != null && texts(certificate, IP).stream().anyMatch(text -> wanted.equals(address(text)));
        }
        String wanted = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        int dot = wanted.indexOf('.');
        List<String> names = hosts(certificate);
        return names.contains(wanted) || dot > 0 && names.contains("*" + wanted.substring(dot));
    }

    private static List<String> hosts(X509Certificate certificate) {
        return texts(certificate, DNS).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Lists all names, for error messages. */
    static String describe(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        texts(certificate, URI).forEach(text -> names.add("URI " + text));
        texts(certificate, DNS).forEach(text -> names.add("DNS " + text));
        texts(certificate, IP).forEach(text -> names.add("IP " + text));
        return names.isEmpty() ? "no names" : String.join(", ", names);
    }

    /** Lists the names of every kind, such as email addresses, in an order that a renewal does not change. */
    static List<String> ofAllKinds(X509Certificate certificate) {
        return entries(certificate).stream()
                .map(name -> name.get(0) + " "
                        + (name.get(1) instanceof byte[] encoded
                                ? HexFormat.of().formatHex(encoded)
                                : name.get(1)))
                .sorted()
                .toList();
    }

    private static List<String> texts(X509Certificate certificate, int kind) {
        return entries(certificate).stream()
                .filter(name -> name.get(0).equals(kind))
                .map(name -> (String) name.get(1))
                .toList();
    }

    /** Each entry has a kind and a value. */
    private static List<List<?>> entries(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of(); // a malformed extension counts as no names
        }
    }

    static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    /** Parses an IP literal; no DNS lookup takes place. */
    private static @Nullable InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
