package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;

/**
 * An input or timer that an instance cannot finish within its limits.
 *
 * @param hasWaited whether the call began at least one time limit ago
 * @param skips those that the instance's state reflected when it reached the call
 */
public record Trouble(MachineCall call, boolean hasWaited, Skips skips) {}
