package io.dsfm.ratis.node;

import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.node.calls.ShardGate;

/** What the client port and the API port share to identify a caller, and to decide which methods it may call. */
record AccessParts(CallerPolicy callers, NodeTokens tokens, MethodWatch methods, ShardGate shard) {}
