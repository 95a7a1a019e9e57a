/**
 * Forwards calls to the leader of the node's own group, or of the shard that owns their key, and decides what a caller may
 * conclude from a failure.
 */
@NullMarked
package io.dsfm.ratis.api.forward;

import org.jspecify.annotations.NullMarked;
