package io.dsfm.sample.matching.fix.legacy;

import java.io.Serializable;
import java.util.Map;

/** The journal's snapshot. */
public record State(Map<String, Trader> traders, Position position) implements Serializable {

    /** The first result whose events are not in the snapshot. */
    public record Position(long nextSequence) implements Serializable {}
}
