package io.dsfm.service.runtime;

import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The message {@code Found} of {@code calls.proto}, as a group stores it.
 *
 * @param shards empty if the group is no shard
 * @param groupIds the ids of all shards; empty until the shard has recorded them
 * @param place the index of {@code name} in {@code shards}, or -1
 */
record Founded(String name, String groupId, List<String> shards, List<String> groupIds, int place) {

    static final Founded NOT_YET = new Founded("", "", List.of(), List.of(), -1);

    static Founded decode(byte @Nullable [] bytes) {
        if (bytes == null) {
            return NOT_YET;
        }
        Fields in = Fields.of(bytes);
        List<String> shards = in.strings(3);
        return new Founded(in.string(1), in.string(2), shards, in.strings(4), shards.indexOf(in.string(1)));
    }

    boolean isShard() {
        return !shards.isEmpty();
    }

    Founded withGroupIds(List<String> ids) {
        return new Founded(name, groupId, shards, ids, place);
    }

    byte[] encode() {
        FieldWriter out = new FieldWriter().string(1, name).string(2, groupId);
        shards.forEach(shard -> out.element(3, shard.getBytes(StandardCharsets.UTF_8)));
        groupIds.forEach(id -> out.element(4, id.getBytes(StandardCharsets.UTF_8)));
        return out.toBytes();
    }
}
