/** Writes a backup of a running or stopped node, and finds out how much of a stopped node's data is intact. */
@NullMarked
package io.dsfm.ratis.stored.backup;

import org.jspecify.annotations.NullMarked;
