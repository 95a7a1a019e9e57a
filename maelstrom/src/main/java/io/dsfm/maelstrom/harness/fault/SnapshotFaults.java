package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.Healer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Makes snapshots frequent and slow, and requests them just before other faults start and end. */
public record SnapshotFaults(NodeCluster cluster, Targets targets, FaultListener listener) {

    private static final int MAX_DELAY_MILLIS = 1_000;

    /**
     * The nodes' settings for a test with this fault. Small log segments let compaction overtake a node that is down.
     * With an even seed, no node has a frozen view or cheap rollback. With an odd seed, every other node has both.
     */
    public static Map<String, String> environment(long seed) {
        return Map.of(
                "DSFM_SNAPSHOT_ENTRIES",
                "100",
                "DSFM_SNAPSHOT_DELAY_MS",
                Integer.toString(MAX_DELAY_MILLIS),
                "DSFM_SEGMENT_KIB",
                "64",
                "DSFM_VARIANTS",
                seed % 2 == 0 ? "hash" : "alternate");
    }

    /** Asks all nodes simultaneously, as {@code dsfm snapshot} does. */
    Healer requestEverywhere() {
        request(targets.roster().members());
        return () -> {};
    }

    /** Asks one node, and returns at a moment when its snapshot is likely to be in progress. */
    void overlap() throws InterruptedException {
        request(List.of(targets.one()));
        TimeUnit.MILLISECONDS.sleep(targets.random().nextInt(MAX_DELAY_MILLIS / 2));
    }

    private void request(List<String> nodes) {
        listener.onFault("snapshot", nodes.toString());
        nodes.forEach(cluster::requestSnapshot);
    }
}
