package io.dsfm.ratis.api.forward;

import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ShardMap;
import io.grpc.Status.Code;
import org.jspecify.annotations.Nullable;

/**
 * The shard that a node serves.
 *
 * @param number its place in the map, from 0
 */
public record OwnShard(ShardMap map, int number) {

    /** Returns null if the node's group is not a shard. */
    public static @Nullable OwnShard of(NodeConfig config) {
        ShardMap map = config.network().shards();
        return map == null
                ? null
                : new OwnShard(
                        map, map.shards().indexOf(map.servedBy(config.group()).orElseThrow()));
    }

    public String name() {
        return map.shards().get(number).name();
    }

    /**
     * Refuses a read of tables or results unless its header names this shard. Such a read is not forwarded, and behind a
     * load balancer its caller could take one shard's data for all.
     */
    public void requireNamed(@Nullable String header) throws Refusal {
        if (!name().equals(header)) {
            throw new Refusal(
                    Code.FAILED_PRECONDITION,
                    "a node serves only its own shard's tables and results, so name the shard and connect to one of its"
                            + " nodes: " + CallOptions.SHARD_HEADER + "="
                            + (header == null ? "(missing)" : Refusal.quote(header)) + ", accepted: " + name());
        }
    }
}
