package io.dsfm.ratis.config;

/**
 * The settings of a node's API port, which serves gRPC and JSON. They apply to this node only.
 *
 * <p>Threading: immutable.
 *
 * @param address the listen address; the host may be a wildcard
 * @param maxCalls the maximum calls in progress; 1 to 65,536, default 4,096
 * @param maxConnections the maximum connections; 1 to 100,000, default 1,000
 * @param maxBytes the maximum bytes of all requests in progress; 1 MiB to 1 GiB, default 32 MiB
 */
public record Api(HostPort address, int maxCalls, int maxConnections, int maxBytes) {

    static final int DEFAULT_CALLS = 4_096;
    static final int DEFAULT_CONNECTIONS = 1_000;
    static final int DEFAULT_BYTES = 32 << 20;

    /** Returns the default settings for a port at the given address. */
    public static Api at(HostPort address) {
        return new Api(address, DEFAULT_CALLS, DEFAULT_CONNECTIONS, DEFAULT_BYTES);
    }

    /** Returns a copy with the given limits. */
    public Api withLimits(int calls, int connections, int bytes) {
        return new Api(address, calls, connections, bytes);
    }
}
