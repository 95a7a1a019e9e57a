package io.dsfm.maelstrom.harness.fault;

import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.Healer;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import java.io.IOException;
import java.util.List;

/** Injects crashes, power cuts, pauses and clock jumps. */
record ProcessFaults(NodeCluster cluster, Targets targets, FaultListener listener) {

    private static final int MAX_CLOCK_OFFSET_MILLIS = 300_000;
    private static final int MIN_CLOCK_OFFSET_MILLIS = 50;

    Healer kill(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("kill", nodes.toString());
        cluster.kill(nodes);
        return () -> restart(nodes);
    }

    Healer cutPower(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("power-cut", nodes.toString());
        listener.onFault("dropped", cluster.cutPower(nodes));
        return () -> restart(nodes);
    }

    private void restart(List<String> nodes) throws IOException, InterruptedException {
        cluster.startAll(nodes);
        listener.onFault("restart", nodes.toString());
    }

    Healer pause(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("pause", nodes.toString());
        cluster.suspend(nodes);
        return () -> {
            cluster.resume(nodes);
            listener.onFault("resume", nodes.toString());
        };
    }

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
