/**
 * The network between nodes, which carries Raft's RPCs and DSFM's own messages as bytes. Knows nothing of Ratis,
 * execution, release, clients or Netty.
 */
@NullMarked
package io.dsfm.ratis.network.peer;

import org.jspecify.annotations.NullMarked;
