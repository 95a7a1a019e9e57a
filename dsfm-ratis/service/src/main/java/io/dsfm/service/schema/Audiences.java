package io.dsfm.service.schema;

import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.VersionDifference.Event;
import java.util.Arrays;
import java.util.Objects;

/** Keeps this library working on a node of version 1.0, whose SPI has no audiences. */
public final class Audiences {

    /** Whether the node's SPI has audiences. */
    public static final boolean ARE_SUPPORTED = Arrays.stream(Outputs.class.getMethods())
            .anyMatch(method -> method.getName().equals("eventFor"));

    private Audiences() {}

    static boolean areEqual(Event one, Event other) {
        return !ARE_SUPPORTED || Objects.equals(one.audience(), other.audience());
    }
}
