package io.dsfm.ratis.core;

/** What to do when instances disagree and no outcome has a majority. */
public enum DisputePolicy {
    /** Release nothing until one side is quarantined for another reason, such as a checkpoint of a released output. */
    HALT,
    /** Trust the instance that finished first and quarantine the others. */
    TRUST_EARLIEST
}
