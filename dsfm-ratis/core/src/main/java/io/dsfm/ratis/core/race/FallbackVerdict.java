package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Outcome;

/** What a node reports about an input for which another node has only {@linkplain Outcome#isFallback fallbacks}. */
public enum FallbackVerdict {
    /** The node cannot tell: it has no trusted instance, no record of the input, or no support for fallbacks. */
    UNKNOWN,
    /** The node has yet to execute the input, or to decide an earlier one. */
    NOT_YET,
    /** All of the node's trusted instances failed too, and it has yet to decide. */
    FAILED,
    /** The node has made the fallback its result. */
    ACCEPTED,
    /** The input has an ordinary result. */
    SUCCEEDED;

    /** Whether an asker needs no further answer. One that follows this node as its leader needs the decision. */
    public boolean isFinal(boolean isDecisionNeeded) {
        return this != NOT_YET && !(this == FAILED && isDecisionNeeded);
    }
}
