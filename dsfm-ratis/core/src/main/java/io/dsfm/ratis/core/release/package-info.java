/**
 * Mechanism 2: the leader releases the chosen output, which is final once its digest is as safe as its input. Start
 * with {@link ReleaseGate}, which holds each result until its release level is reached.
 *
 * <p>On the leader, {@link CheckpointRule} says which checkpoint is due, and {@link AppendRule} whether it may enter
 * the log. {@link CoverTracker} counts the quorum for the level {@code covered}, and {@link MajorityTracker} for the
 * policy {@code majority}. On every node, {@link ResultCheck} compares the node's results with the committed
 * checkpoints.
 */
@NullMarked
package io.dsfm.ratis.core.release;

import org.jspecify.annotations.NullMarked;
