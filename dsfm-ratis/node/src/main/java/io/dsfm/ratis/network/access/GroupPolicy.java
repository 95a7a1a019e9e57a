package io.dsfm.ratis.network.access;

import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.tls.Caller;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the nodes of other groups by their certificates, {@code dsfm:GROUP/NODE}. A group calls under its first name,
 * and only this node's files say which group has that name after a restore.
 *
 * <p>Threading: immutable.
 */
public final class GroupPolicy {

    /** Starts the name of a node, and that of a calling group. */
    static final String PREFIX = "dsfm:";

    private final String ownGroup;
    private final boolean seesCertificates;
    /** Today's group for each name in {@code shards} and {@code calls}. */
    private final Map<String, String> listed = new HashMap<>();

    private final Set<String> shardGroups = new HashSet<>();

    public GroupPolicy(NodeConfig config) {
        ownGroup = config.group();
        seesCertificates =
                config.tls() != null && config.tls().clientCertificates() == NodeConfig.ClientCertificates.REQUIRED;
        Network network = config.network();
        ShardMap shards = network.shards();
        if (shards != null) {
            for (NamedGroup shard : shards.shards()) {
                listed.put(shard.name(), shard.group());
                shardGroups.add(shard.group());
            }
        }
        network.calls().forEach(group -> listed.put(group.name(), group.group()));
    }

    /** Whether clients present certificates. If not, a calling group's word is taken, and no name has more rights than another. */
    public boolean seesCertificates() {
        return seesCertificates;
    }

    /** Whether a name is that of a calling group, which no client may have. */
    static boolean isNameOfGroup(String name) {
        return name.startsWith(PREFIX) && name.indexOf('/') < 0;
    }

    /** Returns the group in the certificate of another group's node; empty for any other client. */
    static String groupOf(Caller client) {
        String name = client.keyOwner(); // the certificate's name, whatever the settings
        int slash = name.indexOf('/');
        return name.startsWith(PREFIX) && slash > 0 ? name.substring(PREFIX.length(), slash) : "";
    }

    boolean isListed(String group) {
        return listed.containsValue(group);
    }

    /** Whether the client is a node of another shard. */
    public boolean isShard(Caller client) {
        return shardGroups.contains(groupOf(client));
    }

    /** Returns why this node's files do not give the name {@code from} to a group, or null if they do. */
    public @Nullable String whyUnexpected(String from, String group) {
        String expected = listed.getOrDefault(from, from);
        if (group.equals(expected)) {
            return null;
        }
        return "the call comes from another group than the receiver expects: name=" + from + ", group=" + group
                + ", accepted: " + expected + "; after a restore, set 'group' for that name in the receiver's"
                + " 'shards' or 'calls'";
    }

    /**
     * Returns why a client without this group's proof may not send a call from a group, or null if it may.
     *
     * @param restoredAs the sender's group today; empty if that is still {@code from}
     */
    public @Nullable String whyNotSender(Caller client, String from, String restoredAs) {
        String group = restoredAs.isEmpty() ? from : restoredAs;
        String unexpected = whyUnexpected(from, group);
        if (unexpected != null) {
            return unexpected;
        }
        if (group.equals(ownGroup)) {
            return "only the group's own nodes may call in its name: group=" + group;
        }
        if (seesCertificates && !groupOf(client).equals(group)) {
            return "the certificate is not that of a node of the calling group: name=" + client.keyOwner()
                    + ", accepted: " + PREFIX + group + "/NODE";
        }
        return null;
    }
}
