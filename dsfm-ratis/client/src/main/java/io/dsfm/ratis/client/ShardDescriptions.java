package io.dsfm.ratis.client;

import com.google.protobuf.Any;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.proto.Calls.Found;
import io.dsfm.ratis.proto.Calls.Introduction;
import io.dsfm.ratis.wire.ServiceReply;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Internal: asks a shard what it was founded as, and compares the answer with a map.
 *
 * <p>Threading: stateless.
 */
public final class ShardDescriptions {

    private static final String NAME = "$Describe";

    private ShardDescriptions() {}

    /** Returns the query. An envelope without a body is encoded like a wrapped string. */
    public static byte[] query() {
        return StringValue.of(NAME).toByteArray();
    }

    /** Returns the query of a node, which the shard compares with its own map. */
    static byte[] query(NamedGroup sender) {
        Introduction introduction = Introduction.newBuilder()
                .setFrom(sender.name())
                .setFromGroup(sender.group())
                .build();
        // Any has the fields of an envelope.
        return Any.newBuilder()
                .setTypeUrl(NAME)
                .setValue(introduction.toByteString())
                .build()
                .toByteArray();
    }

    /**
     * Decodes the answer to {@link #query}.
     *
     * @throws IOException if the group has rejected the query, or is not a service
     */
    public static Description decode(byte[] reply) throws IOException {
        ServiceReply decoded = ServiceReply.decode(reply);
        if (decoded.isRejection()) {
            throw new IOException(decoded.message());
        }
        return Description.parseFrom(decoded.response());
    }

    /** Returns why a group can never be this shard of the map, or null if it is, or may still become it. */
    public static @Nullable String mismatch(Description description, ShardMap map, int shard) {
        String name = map.shards().get(shard).name();
        Found founded = description.getFounded();
        if (founded.getShardsCount() == 0) {
            boolean isOrdinary = !founded.getName().isEmpty() || description.getHasRows();
            return isOrdinary ? "wrong shard map, the group is not a shard: shard=" + name : null;
        }
        if (!founded.getShardsList().equals(map.names())) {
            return "wrong shard map, the group was founded with other shards: shard=" + name + ", shards=" + map.names()
                    + ", accepted: " + founded.getShardsList();
        }
        if (!founded.getName().equals(name)) {
            return "wrong shard map, the group is another shard: shard=" + name + ", found=" + founded.getName();
        }
        return description.getObjection().isEmpty()
                ? null
                : "shard " + name + " refuses this node: " + description.getObjection();
    }

    /** Returns the message for two shards that have recorded different group ids. */
    public static String otherDeployment(String shard, String other) {
        return "wrong shard map, " + shard + " and " + other
                + " belong to different deployments; check their addresses";
    }
}
