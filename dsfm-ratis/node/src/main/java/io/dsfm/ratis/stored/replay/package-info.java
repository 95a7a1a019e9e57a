/**
 * Replays a stored log offline through any variant, from a snapshot or from the beginning. It reports state digests,
 * and compares a variant with the released results or with a second variant.
 */
@NullMarked
package io.dsfm.ratis.stored.replay;

import org.jspecify.annotations.NullMarked;
