package io.dsfm.ratis.cluster;

/** When a node of a {@link LocalCluster} warms up its JVM. {@link NodeCommandLine#NO_WARM_UP} overrides it. */
public enum WarmUpMode {
    /** Before the node starts, so that the warm-up does not compete with requests for this machine's cores. */
    FIRST,
    /** Once the node has caught up, unless it leads. This is the default. */
    BACKGROUND,
    /** Not at all, which slows down the node's first failover. */
    NEVER
}
