package io.dsfm.ratis.embedded;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts an {@link EmbeddedNode}. Each method sets keys of the configuration file, and {@link #start}
 * validates them by the same rules. The environment is not read.
 *
 * <p>Threading: not thread-safe.
 */
public final class NodeBuilder {

    /** The keys that say which variant an instance runs. */
    private static final Pattern VARIANT = Pattern.compile("variants(\\.[0-9]+(\\.variant)?)?");

    private static final Pattern MEMBER = Pattern.compile("members\\.[0-9]+\\.node");

    private final Map<String, String> values = new HashMap<>();
    private final List<StateMachineProvider> providers = new ArrayList<>();
    private boolean isJoining;
    private @Nullable LeadershipListener leadershipListener;

    NodeBuilder() {}

    /** Sets the group's name. Required. */
    public NodeBuilder group(String name) {
        return set("group", name);
    }

    /** Says which member this node is. Required if there are several. */
    public NodeBuilder node(String name) {
        return set("node", name);
    }

    /** Sets the directory for this node's log, snapshots and results. Required. */
    public NodeBuilder dataDirectory(Path directory) {
        return set("data-directory", directory.toString());
    }

    /**
     * Adds a member of the group. Every node must list the same members in the same order, including itself.
     *
     * @param raftAddress the {@code host:port} at which other nodes reach it
     * @param clientAddress the {@code host:port} for clients
     */
    public NodeBuilder member(String node, String raftAddress, String clientAddress) {
        String member = "members[" + members().size() + "].";
        return set(member + "node", node)
                .set(member + "raft-address", raftAddress)
                .set(member + "client-address", clientAddress);
    }

    /**
     * Adds variants. The node runs one instance of each, in this order, unless you name the instances with the key
     * {@code variants}. By default, it uses the variants that are registered on the class path.
     *
     * <p>For a service, set {@code variants[0].jar} instead. The limits of a call cannot stop the handlers of a class that
     * the program has loaded, and the node warns of that.
     */
    public NodeBuilder variants(List<? extends StateMachineProvider> variants) {
        if (variants.isEmpty()) {
            throw new IllegalArgumentException("no variants: accepted: at least one provider");
        }
        providers.addAll(List.copyOf(variants));
        return this;
    }

    /** Like {@link #variants(List)}. */
    public NodeBuilder variants(StateMachineProvider... variants) {
        return variants(List.of(variants));
    }

    /** Makes the group one of these shards. {@code set("shards", FILE)} reads the map from a file instead. */
    public NodeBuilder shards(ShardMap map) {
        return setGroups("shards", map.shards());
    }

    /** Sets the groups, other than shards, that the service calls or is called by. */
    public NodeBuilder calls(List<NamedGroup> groups) {
        return setGroups("calls", groups);
    }

    private NodeBuilder setGroups(String key, List<NamedGroup> groups) {
        values.keySet().removeIf(earlier -> earlier.equals(key) || earlier.startsWith(key + "."));
        for (int i = 0; i < groups.size(); i++) {
            NamedGroup group = groups.get(i);
            String entry = key + "." + i + ".";
            set(entry + "name", group.name()).set(entry + "group", group.group());
            for (int j = 0; j < group.addresses().size(); j++) {
                set(entry + "addresses." + j, group.addresses().get(j).toString());
            }
        }
        return this;
    }

    /**
     * Sets any key of the configuration, such as {@code timeouts.election-min} or {@code members[0].http-address}. A list
     * index may also be written {@code members.0}. Commas separate the items of a list, empty text stands for an empty
     * mapping, and paths are relative to the working directory.
     */
    public NodeBuilder set(String key, String value) {
        Objects.requireNonNull(value, () -> "no value: key=" + key);
        values.put(key.replaceAll("\\[([0-9]+)]", ".$1"), value);
        return this;
    }

    /** Calls {@link #set(String, String)} for each entry. */
    public NodeBuilder set(Map<String, String> entries) {
        entries.forEach(this::set);
        return this;
    }

    /** Starts the node as a new member of a running group, as {@code dsfm node --join} does. */
    public NodeBuilder join() {
        isJoining = true;
        return this;
    }

    /** Sets the listener that is told when the node gains or loses leadership. It replaces an earlier one. */
    public NodeBuilder leadershipListener(LeadershipListener listener) {
        leadershipListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Starts the node. Returns once it listens and has restored its snapshot, without waiting for other nodes; see {@link
     * EmbeddedNode#awaitReady}. If this throws, nothing is left running.
     *
     * @throws ConfigException if a value is invalid, or an address or the data directory is in use
     * @throws DamagedDataException if the data directory's identity is missing or damaged
     * @throws NodeStartException if stored data is damaged, or startup fails for another reason
     */
    public EmbeddedNode start() throws ConfigException, DamagedDataException, NodeStartException {
        StateMachineCatalog catalog =
                providers.isEmpty() ? StateMachineCatalog.load() : new StateMachineCatalog(providers);
        NodeConfig config = config(catalog.providers());
        HostCheck.check(config);
        return EmbeddedNode.start(config, isJoining, catalog, leadershipListener);
    }

    /** Validates the values, with defaults for those that follow from the members and the providers. */
    NodeConfig config(List<StateMachineProvider> available) throws ConfigException {
        Map<String, String> all = new HashMap<>(values);
        if (members().size() == 1) {
            all.putIfAbsent("node", members().get(0));
        }
        if (available.stream().map(StateMachineProvider::application).distinct().count() == 1) {
            all.putIfAbsent("application", available.get(0).application());
        }
        if (values.keySet().stream().noneMatch(VARIANT.asMatchPredicate())) {
            List<StateMachineProvider> own = available.stream()
                    .filter(provider -> provider.application().equals(all.get("application")))
                    .toList();
            for (int i = 0; i < own.size(); i++) {
                all.put("variants." + i + ".variant", own.get(i).variant());
            }
        }
        return NodeConfigReader.of(all);
    }

    private List<String> members() {
        return values.keySet().stream()
                .filter(MEMBER.asMatchPredicate())
                .map(values::get)
                .toList();
    }
}
