/**
 * The network between nodes, which carries Raft's RPCs and DSFM's own messages as bytes. Knows nothing of Ratis,
 * execution, release, clients or Netty. The public API names {@code PeerNetwork}, so this package cannot move.
 */
@NullMarked
package io.dsfm.ratis.peer;

import org.jspecify.annotations.NullMarked;
