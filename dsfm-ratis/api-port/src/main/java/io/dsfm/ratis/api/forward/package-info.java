/**
 * Forwards calls to the leader through a client of the node's own group, and decides what a caller may conclude from a
 * failure.
 */
@NullMarked
package io.dsfm.ratis.api.forward;

import org.jspecify.annotations.NullMarked;
