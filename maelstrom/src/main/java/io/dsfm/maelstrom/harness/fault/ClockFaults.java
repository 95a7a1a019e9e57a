package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.Healer;

/** Injects clock jumps. */
record ClockFaults(NodeCluster cluster, Targets targets, FaultListener listener) {

    private static final int MAX_CLOCK_OFFSET_MILLIS = 300_000;
    private static final int MIN_CLOCK_OFFSET_MILLIS = 50;

    Healer jumpClock(String node) {
        long offset = targets.between(MIN_CLOCK_OFFSET_MILLIS, MAX_CLOCK_OFFSET_MILLIS);
        long offsetMillis = targets.random().nextBoolean() ? offset : -offset;
        listener.onFault("clock-jump", node + " " + offsetMillis + " ms");
        cluster.setClock(node, offsetMillis);
        return () -> {
            listener.onFault("clock-jump", node + " 0 ms");
            cluster.setClock(node, 0);
        };
    }
}
