package io.dsfm.ratis.config;

import java.util.List;

/**
 * A shard, or another group that a service calls or is called by.
 *
 * <p>Threading: immutable.
 *
 * @param name the group's first name, which calls and permissions use
 * @param group the group's name today. It differs from {@code name} only after a restore
 * @param addresses the client addresses of its nodes; empty for a group that is never called
 */
public record NamedGroup(String name, String group, List<HostPort> addresses) {

    /** Checks the names, and copies the list. */
    public NamedGroup {
        requireName("name", name);
        requireName("group", group);
        addresses = List.copyOf(addresses);
    }

    /** Creates a group that still has its first name. */
    public NamedGroup(String name, List<HostPort> addresses) {
        this(name, name, addresses);
    }

    private static void requireName(String key, String value) {
        if (!NodeConfigReader.NAME.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "invalid value: " + key + "='" + value + "', accepted: " + NodeConfigReader.NAME_RULE);
        }
    }
}
