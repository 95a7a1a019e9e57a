/**
 * What a group executed, as stored in a data directory, a backup or an archive. Start with {@link
 * io.dsfm.ratis.stored.history.History}. Nothing here writes, moves, deletes or locks a stored file (a test enforces
 * this), so it is safe to use on a running node.
 */
@NullMarked
package io.dsfm.ratis.stored.history;

import org.jspecify.annotations.NullMarked;
