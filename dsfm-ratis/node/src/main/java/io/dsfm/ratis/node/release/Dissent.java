package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import java.util.List;

/**
 * An instance's contradiction of a result. Its outputs first differ after {@code matchedSequence}, and no later than the result.
 *
 * @param result what the leader chose, with the entry of that result or its checkpoint
 * @param own the instance's digest instead, which an operator can choose
 * @param outputs the instance's outputs in that range, as far as they are known
 */
public record Dissent(
        int instance, CheckpointAt result, Input.Checkpoint own, long matchedSequence, List<Outcome> outputs) {}
