package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.proto.Calls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares what groups say about their founding with a node's shard map.
 *
 * <p>Threading: immutable.
 */
final class FoundingRules {

    static final String NOT_RECORDED = "it has not recorded the shards' group ids yet; its status says why";

    private static final String START_OVER =
            "; or, if no shard has ever opened, delete the data directories of all shards";

    private final String group;
    /** Empty if the node has no shard map. */
    private final List<String> names;
    /** The own shard's name in the map. */
    private final String name;

    FoundingRules(NodeConfig config) {
        ShardMap map = config.network().shards();
        group = config.group();
        names = map == null ? List.of() : map.names();
        name = map == null ? group : map.servedBy(group).map(NamedGroup::name).orElse(group);
    }

    /** The names of all shards; empty if the node has no shard map. */
    List<String> names() {
        return names;
    }

    String name() {
        return name;
    }

    static boolean isFounded(Calls.Description description) {
        return !description.getFounded().getName().isEmpty();
    }

    static boolean isOpen(Calls.Description description) {
        return description.getGroupIdsCount() > 0;
    }

    /** Requires that the node's group is in its map, which a configuration that is built in code may not ensure. */
    void requireListed() throws ConfigException {
        if (!names.isEmpty() && !names.contains(name)) {
            throw wrong("the map does not have this node's group, " + group, "a map that lists the group");
        }
    }

    /** Requires that the node's map, or the lack of one, is what its group was founded with. */
    void requireSameMap(Calls.Description own) throws ConfigException {
        Calls.Found founded = own.getFounded();
        if (!founded.getShardsList().equals(names)) {
            throw wrong(differenceFrom(founded), remedy(own));
        }
        if (!names.isEmpty() && !founded.getName().equals(name)) {
            throw wrong(
                    "the map gives group " + group + " the shard " + name + ", but its data is that of "
                            + founded.getName(),
                    "'group: " + group + "' in the entry of " + founded.getName());
        }
    }

    private String differenceFrom(Calls.Found founded) {
        String found = names.isEmpty() ? "is missing" : "found the shards " + names;
        return found + ", but the group was founded "
                + (founded.getShardsCount() == 0
                        ? "without shards"
                        : "as " + founded.getName() + " of " + founded.getShardsList());
    }

    private static String remedy(Calls.Description own) {
        if (own.getFounded().getShardsCount() == 0) {
            return "no shard map; shards must start as new groups";
        }
        String same = "a map with those shards in that order";
        return isOpen(own)
                ? same + ", because any other would move keys"
                : same + "; or, since the shard has never opened, delete the data directories of all its nodes";
    }

    /** Requires that a group that is not founded can become the shard that the map says. */
    void requireFoundable(Calls.Description own) throws ConfigException {
        if (own.getRoutesCount() == 0) {
            throw wrong("the service names no shard keys", "a service whose handlers have @ShardKey, or no shard map");
        }
        if (own.getHasRows()) {
            throw wrong(
                    "the group has rows, and was not founded as a shard",
                    "no shard map; shards must start as new groups, into which the rows can be loaded");
        }
        if (!name.equals(group)) {
            throw wrong(
                    "the map says that group " + group + " is a restored " + name
                            + ", but the group has no shard's data",
                    "a data directory that 'dsfm restore' has made from a backup of " + name);
        }
    }

    static ConfigException wrong(String found, String accepted) {
        return new ConfigException(new ConfigException.Problem("configuration", "shards", found, accepted));
    }

    /** Returns why another shard's description keeps the own shard from its next step, or null if it does not. */
    @Nullable
    String objection(String shard, Calls.Description other, Calls.Description own) {
        Calls.Found founded = other.getFounded();
        if (!isFounded(other)) {
            return "it is not founded yet";
        }
        if (!founded.getName().equals(shard) || !founded.getShardsList().equals(names)) {
            return "the group at its addresses was founded as " + founded.getName() + " of " + founded.getShardsList()
                    + ", not as " + shard + " of " + names + "; correct the file that is wrong";
        }
        List<String> ownIds = own.getFounded().getGroupIdsList();
        List<String> otherIds = founded.getGroupIdsList();
        if (otherIds.isEmpty()) {
            // The others copy the first shard's ids, so that one wrong address does not make them disagree for good.
            boolean isNeeded = !ownIds.isEmpty() || shard.equals(names.get(0));
            return isNeeded ? NOT_RECORDED : null;
        }
        String recorded = otherIds.get(names.indexOf(name));
        if (!recorded.equals(own.getFounded().getGroupId())) {
            return "it has recorded another group as " + name + ", so this one cannot open with it: groupId="
                    + own.getFounded().getGroupId() + ", accepted: " + recorded
                    + "; start that group's nodes, or restore its backup" + (isOpen(other) ? "" : START_OVER);
        }
        return ownIds.isEmpty() || ownIds.equals(otherIds)
                ? null
                : "it has recorded other groups: groupIds=" + otherIds + ", accepted: " + ownIds
                        + "; correct the addresses" + START_OVER;
    }
}
