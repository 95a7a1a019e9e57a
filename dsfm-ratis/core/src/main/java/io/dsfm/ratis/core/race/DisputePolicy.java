package io.dsfm.ratis.core.race;

/** What to do when instances disagree and no outcome has a majority. */
public enum DisputePolicy {
    /** Release nothing more until an operator decides. */
    HALT,
    /** Keep the leader's choice, and rebuild the other instances. */
    TRUST_EARLIEST
}
