package io.dsfm.ratis.harness.fault;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Injects crashes, power cuts, pauses and partitions. The caller chooses their targets. */
public record GroupFaults(FaultyGroup group, WriteGate writes, FaultListener listener) {

    /** Long enough for the last write and its checkpoint to commit, and for a few reads to follow. */
    private static final int READ_ONLY_MILLIS = 600;

    public Healer kill(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("kill", nodes.toString());
        group.kill(nodes);
        return () -> restart(nodes);
    }

    /** Sends SIGKILL, and then drops all data that was not fsynced. */
    public Healer cutPower(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("power-cut", nodes.toString());
        group.kill(nodes);
        List<String> dropped = new ArrayList<>();
        for (String node : nodes) {
            dropped.add(node + ": " + group.disk(node).dropUnsynced());
        }
        listener.onFault("dropped", String.join("; ", dropped));
        return () -> restart(nodes);
    }

    private void restart(List<String> nodes) throws IOException, InterruptedException {
        group.restart(nodes);
        listener.onFault("restart", nodes.toString());
    }

    public Healer pause(List<String> nodes) throws IOException, InterruptedException {
        listener.onFault("pause", nodes.toString());
        group.suspend(nodes);
        return () -> {
            group.resume(nodes);
            listener.onFault("resume", nodes.toString());
        };
    }

    public Healer partition(Partition partition, boolean isClosed) {
        return cut(partition, isClosed, "");
    }

    /**
     * Stops all writes until the leader has nothing to commit. Call {@link #isolate} next. Such a leader has no reason to
     * hold back its answers, so only the query protocol stands between its clients and a stale read.
     */
    public void idleLeader(List<String> nodes) throws InterruptedException {
        listener.onFault("start-reads-only", nodes.toString());
        writes.closeOnly(nodes);
        TimeUnit.MILLISECONDS.sleep(READ_ONLY_MILLIS);
        listener.onFault("stop-reads-only", "");
    }

    /** Cuts the leader's side off from the other nodes. The clients on that side only read. */
    public Healer isolate(List<String> side, List<String> nodes, boolean isClosed) {
        Healer partition = cut(Partition.around(side, nodes), isClosed, ", only reads on the leader's side");
        writes.closeOnly(side);
        return () -> {
            partition.heal();
            writes.closeOnly(List.of());
        };
    }

    private Healer cut(Partition partition, boolean isClosed, String remark) {
        group.partition(partition, isClosed);
        listener.onFault("start-partition", partition.description() + (isClosed ? ", closed" : "") + remark);
        return () -> {
            group.partition(Partition.NONE, isClosed);
            listener.onFault("stop-partition", "");
        };
    }
}
