/**
 * Stored data: the files of a data directory, and backups. The module {@code tools} adds the subpackages that read them
 * without a running node. Operators depend on this tree after a disaster, so it knows nothing of {@code node}.
 */
@NullMarked
package io.dsfm.ratis.stored;

import org.jspecify.annotations.NullMarked;
