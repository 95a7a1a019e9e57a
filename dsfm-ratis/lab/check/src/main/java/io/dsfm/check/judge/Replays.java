package io.dsfm.check.judge;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Replays one run's log.
 *
 * @param queries the clients' answered queries
 * @param callTimeout how long one call may take before it counts as a hang
 */
record Replays(Logs.Log log, List<QueryWindow> queries, Duration callTimeout) {

    /** Executes only the inputs and timers. */
    Transcript withoutQueries(List<StateMachineProvider> builds, Probe probe) throws IOException, InterruptedException {
        return new Recorder(log, builds, List.of(), probe).run(callTimeout);
    }

    /** Also runs each query once. */
    Transcript withQueries(List<StateMachineProvider> builds, Probe probe) throws IOException, InterruptedException {
        return new Recorder(log, builds, queries, probe).run(callTimeout);
    }
}
