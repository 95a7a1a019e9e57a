package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.SlowLinks;
import io.dsfm.maelstrom.harness.process.NodeAdmin;
import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.GroupFaults;
import io.dsfm.ratis.harness.fault.Healer;
import io.dsfm.ratis.harness.fault.Partition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Injects network faults: silent and closed partitions, slow links and flapping links. */
record LinkFaults(Network network, NodeAdmin admin, GroupFaults faults, Targets targets, FaultListener listener) {

    /** Keeps a round trip within the clients' timeout. */
    private static final int MAX_DELAY_MILLIS = 200;

    private static final int MIN_DELAY_MILLIS = 20;
    private static final int MIN_FLAPPING_MILLIS = 20;
    private static final int MAX_FLAPPING_MILLIS = 1_000;

    private static final int LEADER_POLLS = 30;
    private static final int POLL_MILLIS = 100;

    /** False for a single node, which has no links. */
    boolean arePossible() {
        return !Partition.shapes(targets.nodes()).isEmpty();
    }

    Healer partition(boolean isClosed) {
        Partition.Shape shape = targets.oneOf(Partition.shapes(targets.nodes()));
        return faults.partition(Partition.of(shape, targets.nodes(), targets.random()), isClosed);
    }

    /** Cuts off a leader that has nothing to commit, and keeps it so. */
    Healer isolateIdleLeader() throws InterruptedException {
        NodeAdmin.Leader leader = admin.leader(targets.roster().members());
        for (int polls = 0; leader == null && polls < LEADER_POLLS; polls++) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            leader = admin.leader(targets.roster().members());
        }
        faults.idleLeader(targets.nodes());
        return isolate(leader == null ? targets.one() : leader.node());
    }

    /** Cuts off a minority that includes the leader, and whose clients only read. Two in three such partitions are closed. */
    Healer isolate(String leader) {
        List<String> side = Stream.concat(
                        Stream.of(leader), targets.minority().stream().skip(1))
                .distinct()
                .toList();
        boolean isClosed = targets.random().nextInt(3) > 0;
        return faults.isolate(side, targets.nodes(), isClosed);
    }

    /** Closes the links to nodes that have exited, as their operating system would, until {@code restart} has run. */
    Healer closeLinksTo(List<String> exited, Healer restart) {
        admin.closeLinks(Partition.around(exited, targets.nodes()));
        return () -> {
            restart.heal();
            admin.closeLinks(Partition.NONE);
        };
    }

    Healer slow() {
        SlowLinks slow = new SlowLinks(targets.one(), targets.between(MIN_DELAY_MILLIS, MAX_DELAY_MILLIS));
        network.slow(slow);
        listener.onFault("start-slow-link", slow.node() + " " + slow.millis() + " ms");
        return () -> {
            network.slow(SlowLinks.NONE);
            listener.onFault("stop-slow-link", "");
        };
    }

    Healer flap() {
        Partition partition = Partition.of(Partition.Shape.ISOLATED, targets.nodes(), targets.random());
        long millis = targets.between(MIN_FLAPPING_MILLIS, MAX_FLAPPING_MILLIS);
        network.partition(partition, Duration.ofMillis(millis));
        listener.onFault("start-flapping-link", partition.description() + ", every " + millis + " ms");
        return () -> {
            network.partition(Partition.NONE);
            listener.onFault("stop-flapping-link", "");
        };
    }
}
