package io.dsfm.service.schema;

import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Intent;

/** Classifies differences between versions. */
public final class Intents {

    private Intents() {}

    /** Classifies a difference. */
    public static Intent of(VersionDifference difference, Schema earlier, Schema later) {
        return Intent.UNINTENDED;
    }
}
