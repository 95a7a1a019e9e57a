package io.dsfm.export;

import java.time.Duration;

/**
 * The state of an exporter, for monitoring.
 *
 * @param sequence the sink's position; 0 if it has none
 * @param lagResults the results that the group had when it last answered, and that the sink lacks
 * @param lag how old the sink's contents may be: zero while it is caught up, and growing while the sink or the group is
 *     unreachable
 * @param results the results that this exporter has written since it started
 * @param events their events
 * @param errors the failed calls to the sink since the exporter started
 * @param problem why the sink or the group is unavailable; empty if both work
 */
public record ExportStatus(
        Role role,
        long sequence,
        long lagResults,
        Duration lag,
        long results,
        long events,
        long errors,
        String problem) {

    /** The states of an exporter. */
    public enum Role {
        /** It has not reached both the sink and the group yet, or has lost its connection to the sink. */
        CONNECTING,
        /** It holds the lease, and writes. */
        ACTIVE,
        /** It waits for the lease. */
        STANDBY,
        /** It was closed, or has failed. */
        STOPPED
    }
}
