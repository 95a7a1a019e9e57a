package io.dsfm.ratis.cluster;

/** Whether a node of a {@link LocalCluster} creates a missing CDS cache. {@link NodeCommandLine#NO_WARM_UP} overrides it. */
public enum WarmUpMode {
    /** The same as {@link #BACKGROUND}. */
    FIRST,
    /** Once the node has started. This is the default. */
    BACKGROUND,
    /** Not at all. */
    NEVER
}
