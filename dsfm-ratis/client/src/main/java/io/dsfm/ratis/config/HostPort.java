package io.dsfm.ratis.config;

/**
 * A network address.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 * @param port 1 to 65,535
 */
public record HostPort(String host, int port) {

    /** Validates the host and port. */
    public HostPort {
        if (host.isBlank() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException("not an address: host='" + host + "', port=" + port
                    + ", accepted: a host name or IP address and a port from 1 to 65535");
        }
    }

    /**
     * Parses {@code host:port} or {@code [ipv6]:port}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon > 0 && colon < text.length() - 1) {
            String host = text.substring(0, colon);
            boolean bracketed = host.startsWith("[") && host.endsWith("]");
            try {
                if (bracketed || host.indexOf(':') < 0) {
                    return new HostPort(
                            bracketed ? host.substring(1, host.length() - 1) : host,
                            Integer.parseInt(text.substring(colon + 1)));
                }
            } catch (NumberFormatException e) {
                // reported below
            }
        }
        throw new IllegalArgumentException(
                "not an address: '" + text + "', accepted: host:port or [ipv6]:port with a port from 1 to 65535");
    }

    /** Whether the host is {@code 0.0.0.0} or {@code ::} in any spelling. Such an address can be bound, but not dialed. */
    public boolean isWildcard() {
        return host.equals("*") || host.matches("[0.:]+");
    }

    /** Formats the address as {@link #parse} expects it. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
