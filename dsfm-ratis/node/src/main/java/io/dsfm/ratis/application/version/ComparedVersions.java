package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.statemachine.StateMachineProvider;

/** The two builds in a comparison. The earlier one executes {@code earlierVersion}, and its outputs are authoritative. */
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
