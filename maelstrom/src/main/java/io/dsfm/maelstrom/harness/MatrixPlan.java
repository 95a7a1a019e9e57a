package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.Latency.Shape;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import io.dsfm.ratis.harness.fault.ShuffledCycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates the tests of a matrix from its seed. Workloads with the strictest checkers and the default release level
 * have the most weight. Each dimension cycles through all its values before it repeats.
 *
 * <p>Threading: one thread.
 */
final class MatrixPlan {

    private static final List<String> WORKLOADS = List.of(
            "lin-kv",
            "lin-kv",
            "lin-kv",
            "lin-kv",
            "txn-list-append",
            "txn-list-append",
            "txn-list-append",
            "txn-list-append",
            "txn-rw-register",
            "txn-rw-register",
            "kafka",
            "kafka",
            "echo",
            "unique-ids",
            "broadcast",
            "g-set",
            "g-counter",
            "pn-counter");

    private static final List<Integer> NODE_COUNTS = List.of(3, 3, 5);

    private static final List<String> RELEASES =
            List.of("committed", "committed", "committed", "committed", "covered", "covered", "covered", "local");

    private static final List<NetworkOptions> NETWORKS = List.of(
            NetworkOptions.PERFECT,
            reliable(Shape.CONSTANT, 10),
            reliable(Shape.CONSTANT, 100),
            reliable(Shape.UNIFORM, 5),
            reliable(Shape.UNIFORM, 50),
            reliable(Shape.EXPONENTIAL, 5),
            reliable(Shape.EXPONENTIAL, 50),
            new NetworkOptions(new Latency(Shape.UNIFORM, 2), 0.02, 0.05, 0.1),
            new NetworkOptions(new Latency(Shape.EXPONENTIAL, 10), 0.05, 0.02, 0.05));

    /** Faults that every release level must tolerate, except {@code local}, where they may cause anomalies. */
    private static final List<List<FaultKind>> FAULTS = List.of(
            List.of(),
            List.of(FaultKind.PARTITION),
            List.of(FaultKind.PARTITION),
            List.of(FaultKind.KILL),
            List.of(FaultKind.KILL),
            List.of(FaultKind.POWER),
            List.of(FaultKind.PAUSE),
            List.of(FaultKind.CLOCK),
            List.of(FaultKind.SNAPSHOT, FaultKind.KILL, FaultKind.PARTITION),
            List.of(FaultKind.CLOSED_LINKS, FaultKind.ISOLATED_LEADER, FaultKind.KILL),
            List.of(FaultKind.MEMBERSHIP, FaultKind.PARTITION, FaultKind.KILL),
            List.of(FaultKind.SLOW_LINK, FaultKind.FLAPPING_LINK),
            List.of(FaultKind.DISK_FULL, FaultKind.DISK_SLOW, FaultKind.DISK_ERROR),
            List.of(FaultKind.DISK_LOST, FaultKind.TORN_WRITE, FaultKind.BIT_FLIP),
            List.of(FaultKind.PARTITION, FaultKind.KILL, FaultKind.PAUSE, FaultKind.CLOCK));

    /** Faults that take down a majority simultaneously, which only {@code committed} is guaranteed to survive. */
    private static final List<List<FaultKind>> MAJORITY_FAULTS =
            List.of(List.of(FaultKind.RESTART_ALL), List.of(FaultKind.POWER_ALL));

    private final Random seeds;
    private final ShuffledCycle<String> workloads;
    private final ShuffledCycle<Integer> nodeCounts;
    private final ShuffledCycle<String> releases;
    private final ShuffledCycle<NetworkOptions> networks;
    private final ShuffledCycle<List<FaultKind>> faults;
    private final ShuffledCycle<List<FaultKind>> committedFaults;

    MatrixPlan(long seed) {
        Random random = new Random(seed);
        this.seeds = new Random(random.nextLong());
        this.workloads = new ShuffledCycle<>(WORKLOADS, random);
        this.nodeCounts = new ShuffledCycle<>(NODE_COUNTS, random);
        this.releases = new ShuffledCycle<>(RELEASES, random);
        this.networks = new ShuffledCycle<>(NETWORKS, random);
        this.faults = new ShuffledCycle<>(FAULTS, random);
        List<List<FaultKind>> more = new ArrayList<>(FAULTS);
        more.addAll(MAJORITY_FAULTS);
        this.committedFaults = new ShuffledCycle<>(more, random);
    }

    private static NetworkOptions reliable(Shape shape, double meanMillis) {
        return new NetworkOptions(new Latency(shape, meanMillis), 0, 0, 0);
    }

    RunOptions next(Series series) {
        int nodeCount = nodeCounts.draw();
        String release = releases.draw();
        ShuffledCycle<List<FaultKind>> tolerated = release.equals("committed") ? committedFaults : faults;
        return series.test(workloads.draw(), nodeCount, networks.draw(), tolerated.draw(), release, seeds);
    }
}
