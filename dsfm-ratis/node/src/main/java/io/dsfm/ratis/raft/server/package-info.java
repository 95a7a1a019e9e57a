/**
 * Runs a Ratis server as a {@link io.dsfm.ratis.raft.Raft} replica. Only the node's wiring uses this package.
 */
@NullMarked
package io.dsfm.ratis.raft.server;

import org.jspecify.annotations.NullMarked;
