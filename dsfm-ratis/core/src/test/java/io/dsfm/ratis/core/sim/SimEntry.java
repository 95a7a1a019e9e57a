package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the log.
 *
 * @param id where it is, and whose
 * @param batch its inputs, or null if it is not for the state machine
 * @param members who votes from here on, or null if that stays as it is
 */
record SimEntry(
        EntryId id, @Nullable InputBatch batch, @Nullable SimMembers members) {}
