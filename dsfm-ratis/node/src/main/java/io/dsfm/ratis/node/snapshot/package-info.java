/**
 * Takes snapshots of committed state from this node's instances, and loads snapshots into them. {@code SnapshotTurns}
 * decides which node pauses for one, and the others fetch it. {@code Eraser} takes snapshots and compacts the log so
 * that no stored data gets too old. In between, {@code LocalSnapshots} keep restarts short. {@code RecoveryAgent}
 * rebuilds instances, and restores the node.
 */
@NullMarked
package io.dsfm.ratis.node.snapshot;

import org.jspecify.annotations.NullMarked;
