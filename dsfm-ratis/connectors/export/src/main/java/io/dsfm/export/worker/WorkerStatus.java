package io.dsfm.export.worker;

import io.dsfm.export.ExportStatus;
import java.time.Duration;

/**
 * The state of a worker, for monitoring. The counters start at 0 in each process.
 *
 * @param stream the worker's role, how far it has read, and any outage of the group or the position's store
 * @param sequence the position: all events up to and including this result are finished
 * @param pending the events that were read and are not finished
 * @param oldest the age of the oldest pending event; zero if there is none
 * @param finished the finished events, including those with a rejected answer
 * @param rejected the answers that the group rejected, or that differed from an earlier answer
 * @param failures the failed attempts to call or to submit
 * @param problem the last failure of the oldest event that is being retried; empty if there is none
 */
public record WorkerStatus(
        ExportStatus stream,
        long sequence,
        int pending,
        Duration oldest,
        long finished,
        long rejected,
        long failures,
        String problem) {}
