package io.dsfm.ratis.config;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The shards of a service, and where they run. The names and their order decide which shard owns a key, so they can never
 * change. The addresses can.
 *
 * <pre>
 * shards:
 *   - {name: bank-0, addresses: ['a:8101', 'b:8101', 'c:8101']}
 *   - {name: bank-1, addresses: ['a:8102', 'b:8102', 'c:8102']}
 * </pre>
 *
 * <p>Threading: immutable.
 *
 * @param shards 1 to {@value #SHARDS_MAX} shards in order, each with at least one address. No two share a name or an address
 */
public record ShardMap(List<NamedGroup> shards) {

    /** The most shards. Their names must fit into one input of the default size. */
    public static final int SHARDS_MAX = 512;

    /** Checks and copies the list. */
    public ShardMap {
        shards = List.copyOf(shards);
        if (shards.isEmpty() || shards.size() > SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "invalid number of shards: shards=" + shards.size() + ", accepted: 1 to " + SHARDS_MAX);
        }
        Set<String> names = new HashSet<>();
        Set<HostPort> addresses = new HashSet<>();
        for (NamedGroup shard : shards) {
            boolean isRestored = !shard.group().equals(shard.name());
            if (!names.add(shard.name()) || (isRestored && !names.add(shard.group()))) {
                throw new IllegalArgumentException("duplicate shard: name=" + shard.name() + ", group=" + shard.group()
                        + ", accepted: names that no other shard has");
            }
            if (shard.addresses().isEmpty()) {
                throw new IllegalArgumentException(
                        "a shard has no address: name=" + shard.name() + ", accepted: its nodes' client addresses");
            }
            for (HostPort address : shard.addresses()) {
                if (!addresses.add(address)) {
                    throw new IllegalArgumentException("duplicate address: name=" + shard.name() + ", address="
                            + address + ", accepted: each address once");
                }
            }
        }
    }

    /** Returns a map of the given shards, in order. */
    public static ShardMap of(NamedGroup... shards) {
        return new ShardMap(List.of(shards));
    }

    /**
     * Reads a YAML file. Values may contain {@code ${env:NAME}}, as in a node's configuration.
     *
     * @throws ConfigException if the file is unreadable or invalid
     */
    public static ShardMap read(Path file) throws ConfigException {
        return GroupsReader.readMap(file, System.getenv());
    }

    /** Returns the number of shards. */
    public int size() {
        return shards.size();
    }

    /** Returns the shards' names, in order. */
    public List<String> names() {
        return shards.stream().map(NamedGroup::name).toList();
    }

    /** Returns the shard with this name. */
    public Optional<NamedGroup> named(String name) {
        return shards.stream().filter(shard -> shard.name().equals(name)).findFirst();
    }

    /** Returns the shard that this group serves today. */
    public Optional<NamedGroup> servedBy(String group) {
        return shards.stream().filter(shard -> shard.group().equals(group)).findFirst();
    }

    /** Returns the text of a file that {@link #read} reads back as an equal value. */
    public String toYaml() {
        return NodeConfigWriter.groups(GroupsReader.SHARDS, shards);
    }
}
