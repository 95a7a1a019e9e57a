/**
 * The wall around Apache Ratis. Only this package tree imports Ratis, and this package is what the node sees of it:
 * {@link io.dsfm.ratis.raft.Raft} for calls, {@link io.dsfm.ratis.raft.RaftListener} for events, and
 * {@link io.dsfm.ratis.raft.PeerWiring} for the node's part in elections and replication.
 *
 * <p>Knows nothing of execution, release or clients. {@code docs/internals/ratis.md} lists what the tree relies on.
 */
@NullMarked
package io.dsfm.ratis.raft;

import org.jspecify.annotations.NullMarked;
