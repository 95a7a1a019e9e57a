/**
 * Mechanism 3: only a node that has computed the released results takes over. Start with {@link VoteRule}, which adds
 * conditions to Raft's vote. {@link RecoveryPoll} serves it after a majority has crashed.
 *
 * <p>A vote compares indexes, not digests: the candidate itself compares its outputs with the checkpoints in its log.
 * Whichever node wins, {@link io.dsfm.ratis.core.release.CheckpointRule} lets it write no checkpoint until it has
 * computed the results of all earlier ones.
 */
@NullMarked
package io.dsfm.ratis.core.election;

import org.jspecify.annotations.NullMarked;
