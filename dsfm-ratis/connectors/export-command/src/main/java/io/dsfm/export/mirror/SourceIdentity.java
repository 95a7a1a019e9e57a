package io.dsfm.export.mirror;

import io.dsfm.export.SinkException;
import io.dsfm.export.mirror.GroupViews.View;
import io.dsfm.export.mirror.MirrorRow.Position;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds out which group answers at a source's addresses, and whether it may replace the rows in SQL.
 *
 * <p>Threading: one thread.
 */
final class SourceIdentity {

    private final Source source;
    private final AtomicReference<Origin> firstShard;

    /** The id of the group that permanently has {@link #origin}. */
    private String describedId = "";

    private Origin origin = Origin.UNKNOWN;

    /** The group cannot tell yet. */
    static final class UnknownException extends RuntimeException {

        private static final long serialVersionUID = 1;

        UnknownException(String message) {
            super(message);
        }
    }

    /** The sources of a mirror share {@code firstShard}, which is the first of them to answer. */
    SourceIdentity(Source source, AtomicReference<Origin> firstShard) {
        this.source = source;
        this.firstShard = firstShard;
    }

    /** Returns the origin of the client's group. Throws {@link IllegalArgumentException} if it contradicts the shard map. */
    Origin origin(GroupClient client, String groupId) {
        if (describedId.isEmpty() || !describedId.equals(groupId)) {
            Description description = describe(client);
            ShardMap map = source.map();
            if (map != null) {
                requireShard(description, map);
            }
            origin = Origin.of(description);
            boolean mayBecomeShard = origin.equals(Origin.UNSHARDED) && !description.getHasRows();
            describedId = mayBecomeShard ? "" : groupId;
        }
        return origin;
    }

    private static Description describe(GroupClient client) {
        try {
            return ShardDescriptions.decode(
                    client.query(ShardDescriptions.query()).join());
        } catch (IOException e) {
            return Description.newBuilder().setHasRows(true).build(); // its library predates shards
        } catch (CompletionException e) {
            throw e.getCause() instanceof GroupClientException failure ? failure : e;
        }
    }

    private void requireShard(Description description, ShardMap map) {
        String mismatch =
                ShardDescriptions.mismatch(description, map, map.names().indexOf(source.shard()));
        if (mismatch != null) {
            throw new IllegalArgumentException(mismatch);
        }
        if (description.getGroupIdsCount() == 0) {
            throw new UnknownException("the shard is not open yet; its first start waits for all other shards");
        }
        Origin found = Origin.of(description);
        firstShard.compareAndSet(Origin.UNKNOWN, found);
        if (!firstShard.get().deployment().equals(found.deployment())) {
            throw new IllegalArgumentException("wrong shard map, it mixes different deployments: " + firstShard.get()
                    + ", and " + found + "; check their addresses");
        }
    }

    /** Throws unless the view is of the group whose rows are stored, or of a restored group that may replace it. */
    void requireSuccessor(Position stored, View view) throws SinkException {
        String groupId = view.tables().groupId();
        if (!groupId.isEmpty() && groupId.equals(stored.groupId())) {
            return;
        }
        if (!stored.origin().equals(Origin.UNKNOWN) && !stored.origin().equals(view.origin())) {
            throw refusal(stored, view, "the tables hold " + stored.origin() + ", but the nodes are " + view.origin());
        }
        if (stored.isOfAnotherGroup(groupId)) {
            requireRestoredFrom(stored, view);
        }
    }

    /** Asks every node until one confirms it, because a node may lack the record of its group's ancestors. */
    private void requireRestoredFrom(Position stored, View view) throws SinkException {
        String groupId = view.tables().groupId();
        String ids = "groupId=" + groupId + ", stored=" + stored.groupId();
        ClientOptions options = source.options().get();
        // A shard's deployment has been compared already.
        boolean isIdentified =
                !stored.origin().shard().isEmpty() || options.groupId().equals(groupId);
        NodeConnector connector =
                new NodeConnector(options.addresses(), options.group(), options.tls(), options.token());
        Set<String> ancestors = new LinkedHashSet<>();
        boolean isRestored = false;
        String problem = "the nodes have another group id";
        for (HostPort address : options.addresses()) {
            Status status;
            try (NodeClient node = connector.connect(address, options.deadline())) {
                status = node.glance().join();
            } catch (GroupClientException | CompletionException e) {
                problem = String.valueOf(e.getMessage());
                continue;
            }
            if (!status.getGroupIdentity().equals(groupId) || status.getTerm() == 0) {
                continue;
            }
            if (!Eras.followsLostHistory(status.getTerm())) {
                throw refusal(
                        stored,
                        view,
                        "the tables hold another group, and this group was not restored from a backup: " + ids);
            }
            isRestored = true;
            ancestors.addAll(status.getAncestorsList());
            if (isIdentified || ancestors.contains(stored.groupId())) {
                return;
            }
        }
        if (!isRestored) {
            throw new UnknownException("no node tells whether the group was restored: " + problem);
        }
        throw new SinkException(
                SinkException.Kind.PERMANENT,
                "the tables hold another group, and this group has no record of being restored from it: " + ids
                        + ", restoredFrom=" + (ancestors.isEmpty() ? "unknown" : String.join(" ", ancestors))
                        + "; check the addresses; if this group replaces the stored one, start with --group-id "
                        + groupId);
    }

    private SinkException refusal(Position stored, View view, String problem) {
        boolean isLoneShard = !source.sharesTables() && !view.origin().shard().isEmpty();
        return new SinkException(
                SinkException.Kind.PERMANENT,
                problem + "; check the addresses, or use another schema"
                        + (isLoneShard
                                ? "; to mirror all shards into one set of tables, give --shards without --shard"
                                : "")
                        + "; to replace the rows, "
                        + (source.sharesTables()
                                ? MirrorRow.RESET
                                : "run DELETE FROM dsfm_mirror WHERE name = '" + stored.name() + "'"));
    }
}
