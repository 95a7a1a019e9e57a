package io.dsfm.ratis.config;

/** Whether a node with an empty data directory may start a new group automatically. */
public enum Bootstrap {
    /** It may, if a majority of the configured voters is empty and no node reports data. */
    AUTO,
    /** It waits to rejoin its group, or for {@code dsfm bootstrap}. */
    NEVER
}
