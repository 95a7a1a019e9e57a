package io.dsfm.ratis.client;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.proto.Calls.Found;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Internal: asks a shard what it was founded as, and compares the answer with a map.
 *
 * <p>Threading: stateless.
 */
public final class ShardDescriptions {

    private static final int RESPONSE_TAG = 2 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int CODE_TAG = 3 << 3 | WIRETYPE_VARINT;
    private static final int MESSAGE_TAG = 4 << 3 | WIRETYPE_LENGTH_DELIMITED;

    private ShardDescriptions() {}

    /** Returns the query. An envelope without a body is encoded like a wrapped string. */
    public static byte[] query() {
        return StringValue.of("$Describe").toByteArray();
    }

    /**
     * Decodes the answer to {@link #query}.
     *
     * @throws IOException if the group has rejected the query, or is not a service
     */
    public static Description decode(byte[] reply) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(reply);
        ByteString response = ByteString.EMPTY;
        int code = 0;
        String message = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case RESPONSE_TAG -> response = in.readBytes();
                case CODE_TAG -> code = in.readInt32();
                case MESSAGE_TAG -> message = in.readString();
                default -> in.skipField(tag);
            }
        }
        if (code != 0) {
            throw new IOException(message);
        }
        return Description.parseFrom(response);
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
        return null;
    }

    /** Returns the message for two shards that have recorded different group ids. */
    static String otherDeployment(String shard, String other) {
        return "wrong shard map, " + shard + " and " + other
                + " belong to different deployments; check their addresses";
    }
}
