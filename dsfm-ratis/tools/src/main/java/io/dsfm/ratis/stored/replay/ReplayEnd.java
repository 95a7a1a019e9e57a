package io.dsfm.ratis.stored.replay;

import java.util.Optional;

/**
 * The summary of a finished replay.
 *
 * @param executed the number of inputs executed
 * @param last the final state
 * @param settledSequence the last sequence that is known to be committed, because a snapshot or a stored result shows
 *     it; at most the sequence of {@code last}
 * @param checkpoints the number of checkpoints that the outputs were compared with
 * @param difference the difference that stopped the replay, if any
 */
public record ReplayEnd(
        ReplayStart start,
        long executed,
        DigestPoint last,
        long settledSequence,
        long checkpoints,
        Optional<Difference> difference) {}
