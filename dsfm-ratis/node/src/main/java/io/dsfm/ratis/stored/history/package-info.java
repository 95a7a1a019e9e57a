/**
 * Reads a node's data directory: its identity, its snapshots and the log that Apache Ratis wrote. Nothing here writes,
 * moves, deletes or locks a file (a test enforces this), so it is safe to use on a running node.
 */
@NullMarked
package io.dsfm.ratis.stored.history;

import org.jspecify.annotations.NullMarked;
