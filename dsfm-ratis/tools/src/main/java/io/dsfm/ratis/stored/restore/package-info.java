/**
 * Creates a data directory from a replayed history: for a new group from a backup or an archive, or for another build of
 * a development node.
 */
@NullMarked
package io.dsfm.ratis.stored.restore;

import org.jspecify.annotations.NullMarked;
