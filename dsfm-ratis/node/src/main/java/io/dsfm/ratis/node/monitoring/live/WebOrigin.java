package io.dsfm.ratis.node.monitoring.live;

import java.util.Locale;
import java.util.Set;

/**
 * A browser origin, such as {@code http://n1:9000}. {@link java.net.URI} is not used because it rejects host names with
 * an underscore.
 *
 * @param scheme such as {@code https}; empty for an opaque origin
 * @param host in lower case; loopback names become {@link #LOCALHOST}
 * @param port the scheme's default port if the origin has none
 */
record WebOrigin(String scheme, String host, String port) {

    static final String LOCALHOST = "localhost";

    private static final String AFTER_SCHEME = "://";
    private static final Set<String> LOOPBACK = Set.of(LOCALHOST, "127.0.0.1", "[::1]");

    /** Parses any text, including the string "null", which is the origin of local files and sandboxed frames. */
    static WebOrigin of(String text) {
        int schemeEnd = text.indexOf(AFTER_SCHEME);
        if (schemeEnd < 0) {
            return new WebOrigin("", text, "");
        }
        String scheme = text.substring(0, schemeEnd).toLowerCase(Locale.ROOT);
        String authority = text.substring(schemeEnd + AFTER_SCHEME.length());
        int hostEnd = authority.lastIndexOf(':') > authority.lastIndexOf(']')
                ? authority.lastIndexOf(':')
                : authority.length();
        String host = authority.substring(0, hostEnd).toLowerCase(Locale.ROOT);
        String defaultPort = scheme.equals("https") ? "443" : "80";
        String port = hostEnd < authority.length() ? authority.substring(hostEnd + 1) : defaultPort;
        return new WebOrigin(scheme, LOOPBACK.contains(host) ? LOCALHOST : host, port);
    }
}
