package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Operator;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * DSFM with default settings, run by {@code dsfm node}, and used through the standard client.
 *
 * <p>Options: {@code release}, {@code application} and {@code variants}, as in a node's configuration; {@code settings},
 * one more line for that file; {@code scenario}, one of {@link StallScenarios}.
 */
public final class DsfmSystem implements SystemUnderTest {

    static final String GROUP = "peers";
    static final String RELEASE = "release";
    static final String APPLICATION = "application";
    static final String VARIANTS = "variants";
    static final String MORE_SETTINGS = "settings";
    static final String SCENARIO = "scenario";
    static final int RAFT_PORT = 0;

    private static final int CLIENT_PORT = 1;
    private static final List<String> COUNTERS = List.of("words", "powers", "shifts");
    private static final int DEFAULT_INSTANCES = 2;

    @Override
    public String name() {
        return "dsfm";
    }

    @Override
    public List<Setup> setups() {
        List<Setup> setups = new ArrayList<>();
        for (Release level : Release.values()) {
            for (int instances = 1; instances <= COUNTERS.size(); instances++) {
                setups.add(Setup.load(title(level, instances), durability(level), counters(level, instances))
                        .in(instances == DEFAULT_INSTANCES ? Extent.QUICK : Extent.FULL));
            }
        }
        for (Release level : Release.values()) {
            String durability = durability(level);
            Map<String, String> yielding = Map.of(MORE_SETTINGS, "threads: {idle: yield}");
            setups.add(Setup.load(title(level, 1) + ", yield", durability, Setup.merge(counters(level, 1), yielding))
                    .in(Extent.ON_REQUEST));
            String name = "failover, " + title(level, DEFAULT_INSTANCES);
            setups.add(Setup.failover(name, durability, counters(level, DEFAULT_INSTANCES))
                    .in(level == Release.COVERED ? Extent.QUICK : Extent.FULL));
            setups.add(Setup.failover("failover, " + title(level, 1), durability, counters(level, 1))
                    .in(Extent.ON_REQUEST));
        }
        for (Release level : Release.values()) {
            setups.addAll(withLargeState(level));
            setups.add(Setup.network(title(level, 1), comparedAt(level), plain(level)));
        }
        Map<String, String> majority =
                Setup.merge(counters(Release.COMMITTED, 1), Map.of(MORE_SETTINGS, "arbiter: {policy: majority}"));
        setups.add(Setup.load(title(Release.COMMITTED, 1) + ", majority", durability(Release.COMMITTED), majority)
                .in(Extent.ON_REQUEST));
        return setups;
    }

    /** Runs the same class as the other systems' servers. */
    private static Map<String, String> plain(Release level) {
        return Map.of(RELEASE, name(level), APPLICATION, TableProvider.APPLICATION, VARIANTS, TableProvider.PLAIN);
    }

    private static List<Setup> withLargeState(Release level) {
        String name = name(level);
        String durability = durability(level);
        Map<String, String> plain = plain(level);
        Map<String, String> frozen = Map.of(VARIANTS, TableProvider.FROZEN);
        Map<String, String> brief = Setup.merge(plain, Map.of("seconds", "40"));
        Map<String, String> snapshots = Setup.merge(brief, Map.of(SCENARIO, StallScenarios.SNAPSHOTS));
        Map<String, String> upgrade = Setup.merge(brief, Map.of(SCENARIO, StallScenarios.UPGRADE));
        Map<String, String> steady = Setup.merge(brief, Map.of(SCENARIO, StallScenarios.STEADY, "rate", "20000"));
        Map<String, String> failover = Setup.merge(brief, Map.of(SCENARIO, StallScenarios.FAILOVER));
        Map<String, String> shadow = Setup.merge(brief, Map.of(SCENARIO, StallScenarios.SHADOW));
        Map<String, String> scanning =
                Setup.merge(brief, Map.of(SCENARIO, StallScenarios.STEADY, VARIANTS, TableProvider.SCANNING));
        boolean isDefault = level == Release.COMMITTED;
        Extent extent = isDefault ? Extent.FULL : Extent.ON_REQUEST;
        return List.of(
                Setup.operations((isDefault ? "defaults, " : "") + name, durability, plain)
                        .in(extent),
                Setup.operations(name + ", frozen view", durability, Setup.merge(plain, frozen))
                        .in(Extent.ON_REQUEST),
                Setup.stalls("snapshots, " + name, durability, snapshots),
                Setup.stalls("snapshots, " + name + ", frozen view", durability, Setup.merge(snapshots, frozen))
                        .in(extent),
                Setup.stalls("upgrade, " + name, durability, upgrade).in(extent),
                Setup.stalls("leader kills, " + name, durability, failover).in(extent),
                Setup.stalls("scanning digest, " + name, durability, scanning).in(extent),
                Setup.stalls("shadow, " + name, durability, shadow).in(extent),
                Setup.stalls("garbage collection, " + name, durability, steady).in(extent));
    }

    private static String title(Release level, int instances) {
        return name(level) + ", " + instances + (instances == 1 ? " instance" : " instances");
    }

    private static Map<String, String> counters(Release level, int instances) {
        return Map.of(RELEASE, name(level), VARIANTS, String.join(", ", COUNTERS.subList(0, instances)));
    }

    private static String durability(Release level) {
        return switch (level) {
            case COMMITTED -> "fsync at a majority";
            case COVERED -> "memory of a majority, executed there";
            case LOCAL -> "memory of the leader";
        };
    }

    private static Durability comparedAt(Release level) {
        return switch (level) {
            case COMMITTED -> Durability.DISK;
            case COVERED -> Durability.MEMORY;
            case LOCAL -> Durability.LEADER;
        };
    }

    private static String name(Release level) {
        return level.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Operator operator(Cluster cluster) {
        return new DsfmOperator(cluster);
    }

    static String id(Node node) {
        return "n" + (node.index() + 1);
    }

    static HostPort clientAddress(Node node) {
        return new HostPort(node.host(), node.port(CLIENT_PORT));
    }

    static Release release(Cluster cluster) {
        return Release.parse(cluster.option(RELEASE, "committed"));
    }

    @Override
    public ClusterClient connect(Cluster cluster) throws IOException {
        return new DsfmClient(cluster);
    }
}
