/**
 * Verifies a node's stored data and reports any damage with a remedy. Nothing here writes, moves, deletes or locks a
 * file, so it is safe to use on a running node.
 */
@NullMarked
package io.dsfm.ratis.stored.verify;

import org.jspecify.annotations.NullMarked;
