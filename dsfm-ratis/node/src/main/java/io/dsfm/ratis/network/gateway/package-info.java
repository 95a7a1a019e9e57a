/**
 * The node's client port: Netty, framing, handshakes and per-client limits. It makes no decisions about inputs or
 * results, knows nothing of Raft, and reaches the node only through {@link io.dsfm.ratis.network.gateway.NodeService}.
 */
@NullMarked
package io.dsfm.ratis.network.gateway;

import org.jspecify.annotations.NullMarked;
