package io.dsfm.sample.matching;

import io.dsfm.statemachine.TextFormat;

/** The application name, version and text format that all variants share. */
public final class MatchingApplication {

    public static final String NAME = "matching-engine";

    /** The specification version. Increase it whenever the behaviour, snapshot format or digest changes. */
    public static final int SPECIFICATION_VERSION = 5;

    /** The oldest version that the variants also execute, for groups that have not activated a later one. */
    public static final int MIN_SPECIFICATION_VERSION = 2;

    public static final TextFormat TEXT_FORMAT = new MatchingTextFormat();

    private MatchingApplication() {}
}
