/**
 * A node's data directory: its lock, its identity and its marker files. This package does not read the Raft log or
 * the snapshots.
 */
@NullMarked
package io.dsfm.ratis.directory;

import org.jspecify.annotations.NullMarked;
