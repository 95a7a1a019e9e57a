/** Backs up a running or stopped node, and restores a backup into a new group. */
@NullMarked
package io.dsfm.ratis.stored.backup;

import org.jspecify.annotations.NullMarked;
