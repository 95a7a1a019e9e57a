package io.dsfm.ratis.node.upgrade.version;

import io.dsfm.statemachine.StateMachineProvider;

/**
 * The two versions in a comparison.
 *
 * @param earlier the baseline, whose outputs are authoritative
 * @param earlierName the baseline's display name
 * @param earlierVersion the version that the baseline executes
 * @param later the version under test
 * @param laterName the display name of the version under test
 */
public record ComparedVersions(
        StateMachineProvider earlier,
        String earlierName,
        int earlierVersion,
        StateMachineProvider later,
        String laterName) {

    /** Compares the builds' own versions. */
    public ComparedVersions(
            StateMachineProvider earlier, String earlierName, StateMachineProvider later, String laterName) {
        this(earlier, earlierName, earlier.specificationVersion(), later, laterName);
    }

    int laterVersion() {
        return later.specificationVersion();
    }

    /** Whether the later version can restore the earlier version's snapshots. */
    public boolean isReadable() {
        return Builds.continues(later, earlierVersion, laterVersion());
    }
}
