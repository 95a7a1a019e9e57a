package io.dsfm.ratis.core.fault.dispute;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import java.util.List;

/**
 * Where a node stands on the results.
 *
 * @param decisionIndex the last decision that this reflects
 * @param decided its last result, which may have no checkpoint yet; while no majority forms, its first unreleased one
 * @param checkedSequence its last result that matches a committed checkpoint
 * @param isBlocked whether its own instances cannot supply the next result, because they are tied or too few
 */
public record NodeStance(
        long decisionIndex, CheckpointAt decided, long checkedSequence, boolean isBlocked, List<Stance> instances) {}
