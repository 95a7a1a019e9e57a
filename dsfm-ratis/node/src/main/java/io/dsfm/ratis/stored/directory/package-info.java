/**
 * A node's data directory: its lock, its identity, and the small files that record decisions. This package does not
 * read the Raft log or the snapshots.
 */
@NullMarked
package io.dsfm.ratis.stored.directory;

import org.jspecify.annotations.NullMarked;
