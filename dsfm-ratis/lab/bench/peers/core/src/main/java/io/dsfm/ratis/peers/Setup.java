package io.dsfm.ratis.peers;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One configuration of a system under test.
 *
 * @param kind what to measure
 * @param extent which runs include it
 * @param durability where a request is stored when it is acknowledged, for the tables
 * @param options passed unchanged to the servers and the client
 * @param promise its group in the comparison with other systems, or null to leave it out
 */
public record Setup(
        String name,
        Kind kind,
        Extent extent,
        String durability,
        Map<String, String> options,
        @Nullable Durability promise) {

    /** The option that gives the service its {@link IdWindow}. */
    static final String PAUSES = "pauses";

    public enum Kind {
        /** Latency and throughput. */
        LOAD,
        /** Failover time. */
        FAILOVER,
        /** The waits during the scenario that all systems share. Runs with {@code --operations}. */
        OPERATIONS,
        /** Latency with a delay between the nodes, and a service that takes time. Runs with {@code --network}. */
        NETWORK,
        /** The tail latency of a service that pauses. Runs with {@code --race}. */
        RACE
    }

    /** The groups in which the setups of different systems are compared. */
    public enum Durability {
        DISK("on disk at a majority"),
        MEMORY("in memory at a majority"),
        LEADER("in memory at the leader");

        private final String title;

        Durability(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    /** Included in all runs, in full runs only, or only if {@code --setups} selects it. */
    public enum Extent {
        QUICK,
        FULL,
        ON_REQUEST
    }

    public static Setup load(String name, String durability, Map<String, String> options) {
        return new Setup(name, Kind.LOAD, Extent.FULL, durability, options, null);
    }

    public static Setup failover(String name, String durability, Map<String, String> options) {
        return new Setup(name, Kind.FAILOVER, Extent.FULL, durability, options, null);
    }

    public static Setup operations(String name, String durability, Map<String, String> options) {
        return new Setup(name, Kind.OPERATIONS, Extent.FULL, durability, options, null);
    }

    /** The system must use {@link Node#host} and {@link Cluster#clientHost}, since its nodes share no loopback device. */
    public static Setup network(String name, Durability durability, Map<String, String> options) {
        Map<String, String> all = merge(options, Map.of(PrivateNetwork.OPTION, "true"));
        return new Setup(name, Kind.NETWORK, Extent.FULL, durability.title(), all, null);
    }

    /** The system must reply only once a majority has the request on disk. */
    public static Setup race(String name, Map<String, String> options) {
        return new Setup(
                name, Kind.RACE, Extent.FULL, Durability.DISK.title(), merge(options, Map.of(PAUSES, "true")), null);
    }

    public Setup in(Extent otherExtent) {
        return new Setup(name, kind, otherExtent, durability, options, promise);
    }

    Setup inPrivateNetwork() {
        return new Setup(
                name, kind, extent, durability, merge(options, Map.of(PrivateNetwork.OPTION, "true")), promise);
    }

    public Setup comparedAt(Durability common) {
        return new Setup(name, kind, extent, durability, options, common);
    }

    /** Combines options. The second map takes precedence. */
    public static Map<String, String> merge(Map<String, String> options, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(options);
        all.putAll(more);
        return all;
    }
}
