package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.Lag;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Operator;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import io.dsfm.ratis.peers.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * DSFM with default settings, run by {@code dsfm node}, and used through the standard client.
 *
 * <p>Options: {@code release}, {@code application} and {@code variants}, as in a node's configuration; {@code settings},
 * one more line for that file. In {@code variants}, each {@code %d} stands for an instance's share of tombstones.
 */
public final class DsfmSystem implements SystemUnderTest {

    static final String GROUP = "peers";
    static final String RELEASE = "release";
    static final String APPLICATION = "application";
    static final String VARIANTS = "variants";
    static final String MORE_SETTINGS = "settings";
    static final int RAFT_PORT = 0;

    private static final int CLIENT_PORT = 1;
    private static final List<String> COUNTERS = List.of("words", "powers", "shifts");
    private static final int DEFAULT_INSTANCES = 2;

    private static final String TUNED_TABLE =
            "{variant: " + TableProvider.VARIANT + ", settings: {" + TableProvider.TOMBSTONES + ": '%d'}}";
    private static final Map<String, String> PAIR =
            Map.of(VARIANTS, TUNED_TABLE + ", " + TUNED_TABLE, MORE_SETTINGS, "stagger: on");

    @Override
    public String name() {
        return "dsfm";
    }

    @Override
    public List<Setup> setups() {
        List<Setup> setups = new ArrayList<>();
        if (Work.MICROS > 0) { // the counters do no work
            for (Release level : Release.values()) {
                setups.add(Setup.load(title(level, 1), durability(level), table(level))
                        .comparedAt(comparedAt(level)));
                setups.add(Setup.network(title(level, 1), comparedAt(level), table(level)));
            }
            return setups;
        }
        if (Lag.isSelected()) { // nor can they lag
            for (Release level : Release.values()) {
                setups.add(Setup.failover("failover, " + title(level, 1), durability(level), table(level)));
            }
            return setups;
        }
        setups.add(Setup.race("1 instance", table(Release.COMMITTED)));
        setups.add(Setup.race("2 racing instances", Setup.merge(table(Release.COMMITTED), PAIR)));
        for (Release level : Release.values()) {
            for (int instances = 1; instances <= COUNTERS.size(); instances++) {
                Setup setup = Setup.load(title(level, instances), durability(level), counters(level, instances))
                        .in(instances == DEFAULT_INSTANCES ? Extent.QUICK : Extent.FULL);
                setups.add(instances == 1 ? setup.comparedAt(comparedAt(level)) : setup);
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
            boolean isDefault = level == Release.COMMITTED;
            setups.add(Setup.operations((isDefault ? "defaults, " : "") + name(level), durability(level), table(level))
                    .in(isDefault ? Extent.FULL : Extent.ON_REQUEST));
            setups.add(Setup.network(title(level, 1), comparedAt(level), table(level)));
        }
        Map<String, String> majority =
                Setup.merge(counters(Release.COMMITTED, 1), Map.of(MORE_SETTINGS, "arbiter: {policy: majority}"));
        setups.add(Setup.load(title(Release.COMMITTED, 1) + ", majority", durability(Release.COMMITTED), majority)
                .in(Extent.ON_REQUEST));
        return setups;
    }

    /** Runs the same class as the other systems' servers. */
    private static Map<String, String> table(Release level) {
        return Map.of(RELEASE, name(level), APPLICATION, TableProvider.APPLICATION, VARIANTS, TableProvider.VARIANT);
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
