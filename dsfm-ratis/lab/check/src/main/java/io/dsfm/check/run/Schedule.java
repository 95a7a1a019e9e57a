package io.dsfm.check.run;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.harness.fault.ShuffledCycle;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The faults of a run, with their targets and durations. The seed decides all of them before the run starts. */
public record Schedule(long seed, List<Strike> strikes) {

    /** A node keeps at most 100 snapshots, and with the first one it would delete the start of its log. */
    public static final int ROUNDS_MAX = 10;

    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** The leader that {@link Fault#ISOLATED_LEADER} cuts off. {@link RealGroup} makes it slow to step down. */
    static final String PATIENT_NODE = "n3";

    private static final int MIN_DURATION_MILLIS = 1_200;
    private static final int MAX_DURATION_MILLIS = 2_200;
    private static final int MAX_SNAPSHOT_LEAD_MILLIS = 150;
    private static final int MAX_DEPLOY_LEAD_MILLIS = 1_500;

    /**
     * One fault.
     *
     * @param leader leadership is transferred to this node first, so that a seed also repeats the targets' roles
     * @param target the node that a fault of one node strikes
     * @param partition used only by {@link Fault#PARTITION}
     * @param prelude what is in progress when the fault strikes
     * @param preludeMillis how long before the fault that starts
     */
    record Strike(
            Fault fault,
            String leader,
            String target,
            Partition partition,
            Prelude prelude,
            int preludeMillis,
            int durationMillis) {

        String describe() {
            String what = switch (fault) {
                case PARTITION -> "partition " + partition.description();
                case ISOLATED_LEADER -> "isolate " + leader;
                case KILL -> "kill " + target;
                case PAUSE -> "pause " + target;
                case POWER -> "power cut on " + target;
                case POWER_ALL -> "power cut on all nodes";
                case SNAPSHOT -> "snapshot on all nodes";
            };
            String during = switch (prelude) {
                case NONE -> "";
                case SNAPSHOT -> ", after " + target + " starts a snapshot";
                case DEPLOY -> ", during the deploy";
            };
            return what + " while " + leader + " leads" + during;
        }
    }

    enum Prelude {
        NONE,
        SNAPSHOT,
        DEPLOY
    }

    /** Returns the node that is sent a snapshot after the last fault, if the faults include snapshots. */
    Optional<String> snapshotReceiver() {
        return strikes.stream()
                .filter(strike -> strike.fault() == Fault.SNAPSHOT)
                .map(Strike::target)
                .findFirst();
    }

    /** Injects each fault once per round, in random order. A deploy overlaps the fault in the middle. */
    public static Schedule of(long seed, List<Fault> faults, int rounds, boolean deploys) throws CommandException {
        if (rounds < 1 || rounds > ROUNDS_MAX) {
            throw CommandException.usage("--rounds is " + rounds + "; accepted: 1 to " + ROUNDS_MAX
                    + ". For more, repeat the check with other seeds");
        }
        Random random = new Random(Digest64.mix(seed)); // unmixed, neighboring seeds start with the same draws
        ShuffledCycle<Fault> order = new ShuffledCycle<>(faults, random);
        int count = rounds * faults.size();
        List<Strike> strikes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Fault fault = order.draw();
            Prelude prelude = Prelude.NONE;
            if (deploys && i == count / 2) {
                prelude = Prelude.DEPLOY;
            } else if (faults.contains(Fault.SNAPSHOT) && fault != Fault.SNAPSHOT) {
                prelude = Prelude.SNAPSHOT;
            }
            strikes.add(strike(fault, prelude, random));
        }
        return new Schedule(seed, List.copyOf(strikes));
    }

    private static Strike strike(Fault fault, Prelude prelude, Random random) {
        // Drawn for every fault, so that a seed of an earlier version keeps its other faults.
        String drawn = oneOf(NODES, random);
        String leader = fault == Fault.ISOLATED_LEADER ? PATIENT_NODE : drawn;
        // Two faults in three strike the leader, which has the calls in flight.
        String target = random.nextBoolean() ? leader : oneOf(NODES, random);
        Partition partition = Partition.of(oneOf(Partition.shapes(NODES), random), NODES, random);
        int preludeMillis =
                random.nextInt(prelude == Prelude.DEPLOY ? MAX_DEPLOY_LEAD_MILLIS : MAX_SNAPSHOT_LEAD_MILLIS);
        boolean lasts = fault != Fault.POWER_ALL && fault != Fault.SNAPSHOT;
        int durationMillis = lasts ? random.nextInt(MIN_DURATION_MILLIS, MAX_DURATION_MILLIS) : 0;
        return new Strike(fault, leader, target, partition, prelude, preludeMillis, durationMillis);
    }

    private static <T> T oneOf(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
