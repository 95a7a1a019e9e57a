package io.dsfm.ratis.core.base.machine;

import io.dsfm.statemachine.InputContext;

/** The context of an input for a machine that runs outside a {@code Replica}. */
public record CopiedContext(
        long index,
        long sequence,
        long timestampNanos,
        long clientId,
        String caller,
        boolean isReplay,
        int activeVersion)
        implements InputContext {}
