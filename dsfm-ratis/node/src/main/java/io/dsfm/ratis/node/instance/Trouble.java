package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.MachineCall;

/**
 * An input or timer that an instance is slow to finish, or cannot finish.
 *
 * @param hasWaited whether the call began at least one time limit ago
 */
public record Trouble(MachineCall call, Standing standing, boolean hasWaited) {}
