/**
 * Snapshot files: their format, atomic publication, transfer between nodes and pruning. A snapshot is portable unless
 * it is called local. {@code node.snapshot} takes and loads them.
 */
@NullMarked
package io.dsfm.ratis.stored.snapshot;

import org.jspecify.annotations.NullMarked;
