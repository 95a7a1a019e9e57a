package io.dsfm.ratis.core.fault.dispute;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import org.jspecify.annotations.Nullable;

/**
 * Where one instance stands on the released results.
 *
 * @param agreedSequence it has computed the results through this sequence
 * @param dissent the result that it contradicts, with the entry of that result or its checkpoint; or null
 * @param isRunning whether it can be expected to compute more
 */
public record Stance(long agreedSequence, @Nullable CheckpointAt dissent, boolean isRunning) {}
