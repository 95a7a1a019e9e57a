/**
 * Reads Apache Ratis's log segments record by record, without Ratis's reader. It distinguishes a torn write at the end
 * from corruption and from missing segments. Nothing here writes, moves, deletes or locks a file (a test enforces
 * this), so it is safe to use on a running node.
 */
@NullMarked
package io.dsfm.ratis.raft.segment;

import org.jspecify.annotations.NullMarked;
