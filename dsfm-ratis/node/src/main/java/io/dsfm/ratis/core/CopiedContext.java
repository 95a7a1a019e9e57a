package io.dsfm.ratis.core;

import io.dsfm.statemachine.InputContext;

/** The context of an input for a machine that runs outside a {@link Replica}. */
public record CopiedContext(
        long index,
        long sequence,
        long timestampNanos,
        long clientId,
        String caller,
        boolean isReplay,
        int activeVersion)
        implements InputContext {}
