package io.dsfm.ratis.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads lists of other groups: a shard map's file, and a node's keys {@code shards} and {@code calls}.
 *
 * <p>Threading: not thread-safe. An instance remembers which names and addresses are taken.
 */
final class GroupsReader {

    static final String SHARDS = "shards";
    static final String CALLS = "calls";

    private static final int CALLS_MAX = 1_024;
    private static final int ADDRESSES_MAX = 64;
    private static final String FILE_RULE = "a shard map in YAML";
    private static final String SHARDS_RULE =
            "a list of 1 to " + ShardMap.SHARDS_MAX + " shards, each with name and addresses";
    private static final String CALLS_RULE = "a list of 1 to " + CALLS_MAX + " groups, each with a name";

    private final Set<String> names = new HashSet<>();
    private final Set<HostPort> addresses = new HashSet<>();

    private GroupsReader() {}

    static ShardMap readMap(Path file, Map<String, String> environment) throws ConfigException {
        return new GroupsReader().file(file, environment);
    }

    /** Returns {@code network} with the node's shard map and call targets. {@code group} is null if it is invalid. */
    static Network read(
            YamlSection root,
            Network network,
            @Nullable String group,
            boolean seesCertificates,
            ConfigPaths paths,
            YamlValues outside) {
        GroupsReader reader = new GroupsReader();
        ShardMap shards = reader.shardsOfNode(root, paths, outside);
        if (shards != null) {
            checkOwnGroup(root, shards, group);
            boolean knowsCallers = network.callers() || root.isGiven("tokens");
            if (knowsCallers && !seesCertificates) {
                root.reportMissing(
                        "tls",
                        "a section with 'client-certificates: required', because a shard's certificate proves"
                                + " the callers that it forwards");
            }
        }
        List<NamedGroup> calls =
                root.isGiven(CALLS) ? reader.groups(root.sections(CALLS, CALLS_MAX, CALLS_RULE), false) : List.of();
        return network.withShards(shards).withCalls(calls);
    }

    private static void checkOwnGroup(YamlSection root, ShardMap shards, @Nullable String group) {
        if (group != null && shards.servedBy(group).isEmpty()) {
            String groups = shards.shards().stream().map(NamedGroup::group).collect(Collectors.joining(", "));
            root.reject(
                    "group",
                    group,
                    "a group of the shard map: " + groups + "; after a restore, add 'group: " + group
                            + "' to the shard's entry");
        }
    }

    private @Nullable ShardMap shardsOfNode(YamlSection root, ConfigPaths paths, YamlValues outside) {
        if (!root.isGiven(SHARDS)) {
            return null;
        }
        if (!root.isScalar(SHARDS)) {
            return shards(root, "the path of a shard map, or " + SHARDS_RULE);
        }
        Path file = paths.read(root, SHARDS, "the path of a shard map");
        try {
            return file == null ? null : file(file, outside.environment);
        } catch (ConfigException e) {
            outside.problems.addAll(e.problems());
            return null;
        }
    }

    private ShardMap file(Path file, Map<String, String> environment) throws ConfigException {
        Map<String, String> variables = new HashMap<>(environment);
        variables.remove(Overrides.NODE_VARIABLE); // it would become the key 'node'
        String yaml = YamlFile.read(file, FILE_RULE);
        YamlProblems problems = new YamlProblems(file.toString(), yaml);
        YamlValues values = new YamlValues(new Overrides(variables, Map.of(), false), problems);
        ShardMap map = new YamlSection("", YamlFile.compose(yaml, file, FILE_RULE), values)
                .read(root -> shards(root, SHARDS_RULE));
        problems.throwIfAny();
        return Objects.requireNonNull(map);
    }

    private @Nullable ShardMap shards(YamlSection root, String accepted) {
        List<YamlSection> sections = root.sections(SHARDS, ShardMap.SHARDS_MAX, accepted);
        List<NamedGroup> shards = groups(sections, true);
        return shards.isEmpty() || shards.size() < sections.size() ? null : new ShardMap(shards);
    }

    /** Omits invalid entries. */
    private List<NamedGroup> groups(List<YamlSection> sections, boolean needsAddresses) {
        List<NamedGroup> groups = new ArrayList<>();
        for (YamlSection section : sections) {
            String name = name(section, "name", null);
            String group = section.has("group") ? name(section, "group", name) : name;
            List<HostPort> found = needsAddresses || section.isGiven("addresses") ? addresses(section) : List.of();
            section.end();
            if (section.isValid() && name != null && group != null && !(needsAddresses && found.isEmpty())) {
                groups.add(new NamedGroup(name, group, found));
            }
        }
        return groups;
    }

    /** Reads a name that must be new, unless it is the entry's {@code own}. */
    private @Nullable String name(YamlSection section, String key, @Nullable String own) {
        String name = section.text(key, NodeConfigReader.NAME, NodeConfigReader.NAME_RULE);
        if (name != null && !name.equals(own) && !names.add(name)) {
            section.reject(key, name, "a name that no other shard or group has");
        }
        return name;
    }

    private List<HostPort> addresses(YamlSection section) {
        List<HostPort> found = section.addresses("addresses", ADDRESSES_MAX);
        for (HostPort address : found) {
            if (address.isWildcard()) {
                section.reject("addresses", address, "an address that others can connect to, not a wildcard");
            } else if (!addresses.add(address)) {
                section.reject("addresses", address, "an address that is listed nowhere else");
            }
        }
        return found;
    }
}
