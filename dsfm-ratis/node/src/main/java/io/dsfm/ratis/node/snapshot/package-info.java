/**
 * Snapshot files: their format, atomic publication, transfer between nodes and pruning. The subpackage {@code job}
 * takes and loads snapshots, and {@code schedule} decides which node takes one.
 */
@NullMarked
package io.dsfm.ratis.node.snapshot;

import org.jspecify.annotations.NullMarked;
