/**
 * The client library. {@link io.dsfm.ratis.client.GroupClient} submits inputs and queries, follows the leader and
 * resends unanswered requests, so that each input is executed exactly once. {@link io.dsfm.ratis.client.ShardedClient}
 * routes calls to the shards of a service. {@link io.dsfm.ratis.client.ResultStream}
 * subscribes to results, and {@link io.dsfm.ratis.client.NodeClient} administers a node. This package depends on the
 * client protocol but not on Raft.
 */
@NullMarked
package io.dsfm.ratis.client;

import org.jspecify.annotations.NullMarked;
