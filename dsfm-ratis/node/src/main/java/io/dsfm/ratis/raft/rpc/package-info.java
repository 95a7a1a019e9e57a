/**
 * Ratis's RPCs and log appender on a {@link io.dsfm.ratis.peer.PeerNetwork}, and the guards that correct Ratis's
 * handling of votes, appends, reads and snapshots. Nothing outside the wall uses this package.
 */
@NullMarked
package io.dsfm.ratis.raft.rpc;

import org.jspecify.annotations.NullMarked;
