package io.dsfm.export.mirror;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.ShardMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group whose rows a mirror copies.
 *
 * @param options returns options with a new client id
 * @param map the shards that share the SQL tables; null if the group has them to itself
 * @param shard the group's name in that map; otherwise empty
 */
public record Source(
        Supplier<ClientOptions> options, @Nullable ShardMap map, String shard) {

    boolean sharesTables() {
        return map != null;
    }

    /** Returns the {@link #shard} of each of the mirror's sources. */
    List<String> allShards() {
        return map == null ? List.of(shard) : map.names();
    }

    /** Returns the name of this source's position in a mirror. */
    String positionName(String mirror) {
        return positionName(mirror, shard);
    }

    static String positionName(String mirror, String shard) {
        return shard.isEmpty() ? mirror : mirror + "/" + shard;
    }

    /** Returns the start of a message about this source. */
    String label() {
        return shard.isEmpty() ? "" : shard + ": ";
    }
}
