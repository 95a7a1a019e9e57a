package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Outcome;

/** Whether a {@linkplain Outcome#isFallback fallback} may become the result, given what the other nodes report. */
public enum FallbackRuling {
    /** An instance or a node that could succeed has yet to answer. */
    WAIT,
    /** No instance is known to have succeeded. */
    ACCEPT,
    /** The input succeeded on another node. */
    REJECT
}
