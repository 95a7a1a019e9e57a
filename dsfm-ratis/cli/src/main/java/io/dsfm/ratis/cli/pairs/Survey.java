package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the chosen groups, and every peer whose address is known. A group cannot tell by itself that its peer is stopped.
 *
 * <p>Threading: the main thread.
 */
final class Survey implements AutoCloseable {

    private final @Nullable String onlyPeer;
    private final List<Side> chosen = new ArrayList<>();
    private final Map<String, Side> byName = new LinkedHashMap<>();
    private final Map<String, Exception> failures = new LinkedHashMap<>();

    private Survey(@Nullable String onlyPeer) {
        this.onlyPeer = onlyPeer;
    }

    /**
     * Fails only if a single group is chosen and does not answer, or if the shards belong to different deployments.
     *
     * @param onlyPeer limits the survey to the pairs with this group
     * @param peerNodes replaces its addresses, unless it is empty
     */
    static Survey of(GroupOptions group, @Nullable String onlyPeer, List<HostPort> peerNodes) throws Exception {
        Survey survey = new Survey(onlyPeer);
        Map<String, GroupOptions> others = configured(group);
        Set<String> chosenNames = group.coversAllShards() ? Set.copyOf(others.keySet()) : Set.of();
        if (onlyPeer != null && !peerNodes.isEmpty()) {
            others.put(onlyPeer, group.forGroup("", peerNodes));
        }
        if (!group.coversAllShards()) {
            Side own = Side.read(group, group.shardName());
            survey.chosen.add(own);
            survey.byName.put(own.name(), own);
            others.keySet().removeIf(name -> name.equals(own.name()) || !survey.includes(name));
        }
        survey.read(others, chosenNames);
        for (GroupPair pair : survey.pairs()) {
            if (pair.far() != null) {
                pair.near().requireSameDeployment(pair.far());
            }
        }
        return survey;
    }

    private static Map<String, GroupOptions> configured(GroupOptions group) throws ConfigException {
        Map<String, GroupOptions> known = new LinkedHashMap<>();
        for (GroupOptions shard : group.shards()) {
            known.put(shard.shardName(), shard);
        }
        NodeConfig config = group.config();
        if (config != null) {
            ShardMap map = config.network().shards();
            List<NamedGroup> peers = new ArrayList<>(map == null ? List.of() : map.shards());
            peers.addAll(config.network().calls());
            for (NamedGroup peer : peers) {
                if (!peer.addresses().isEmpty()) {
                    known.put(peer.name(), group.forGroup(peer.group(), peer.addresses()));
                }
            }
        }
        return known;
    }

    private void read(Map<String, GroupOptions> groups, Set<String> chosenNames) throws InterruptedException {
        if (groups.isEmpty()) {
            return;
        }
        IdentityHashMap<GroupOptions, String> names = new IdentityHashMap<>();
        groups.forEach((name, options) -> names.put(options, name));
        for (Shards.Answer<Side> answer :
                Shards.ask(List.copyOf(groups.values()), options -> Side.read(options, names.get(options)))) {
            String name = names.get(answer.shard());
            if (answer.failure() != null) {
                failures.put(name, answer.failure());
                continue;
            }
            byName.put(name, answer.value());
            if (chosenNames.contains(name)) {
                chosen.add(answer.value());
            }
        }
    }

    private boolean includes(String peer) {
        return onlyPeer == null || onlyPeer.equals(peer);
    }

    /** The groups that did not answer, by name. */
    Map<String, Exception> failures() {
        return failures;
    }

    /** Each pair that either of its sides knows, once. */
    List<GroupPair> pairs() {
        Map<Set<String>, GroupPair> pairs = new LinkedHashMap<>();
        for (Side near : chosen) {
            Set<String> peers = new TreeSet<>();
            near.pairs().forEach(pair -> peers.add(pair.getPeer()));
            for (Side far : byName.values()) {
                if (!far.pair(near.name()).getPeer().isEmpty()) {
                    peers.add(far.name());
                }
            }
            for (String peer : peers) {
                if (includes(peer)) {
                    pairs.putIfAbsent(
                            Set.copyOf(List.of(near.name(), peer)), new GroupPair(near, peer, byName.get(peer)));
                }
            }
        }
        return List.copyOf(pairs.values());
    }

    @Override
    public void close() {
        byName.values().forEach(Side::close);
    }
}
