package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.release.Watermark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** One run: a few hundred random steps with faults, then none, until every client has its answers. */
final class Simulation {

    private static final int STEPS_MIN = 400;
    private static final int STEPS_MAX = 3_200;
    private static final int ROUNDS_MAX = 400;
    private static final int MESSAGES_MAX = 150;
    private static final int FLIGHTS_PER_LIFE = 20;
    /** Faults of nodes that lose their memory, by their numbers. */
    private static final int[] AMNESIA = {0, 1, 2, 3, 5, 5, 5, 8, 9, 10};
    /** The same where disks are replaced: leaders that are cut off do not know of the next one. */
    private static final int[] EMPTIED = {2, 5, 5, 7, 7, 7, 8, 9, 10};
    /** The same where disks lie, and others forget what they knew. */
    private static final int[] BAD_DISKS = {0, 3, 4, 4, 5, 5, 5, 8, 9};
    /** The same of a storm: elections, and leaders that are cut off and come back. */
    private static final int[] STORM = {10, 10, 10, 8, 9, 8, 5};

    /** A message under way. */
    private record Flight(int from, int to, Wire message) {}

    final SplittableRandom random;
    final Scenario scenario;
    final Checker checker;
    /** Those that run; null where one does not. */
    final SimNode[] nodes;

    final Disk[] disks;
    private final SimClient[] clients = new SimClient[SimSnapshot.CLIENTS];
    private final List<Flight> flights = new ArrayList<>();
    /** Bits of those that each node cannot reach. */
    private final int[] unreachable;

    private boolean isCalm;
    private long now;
    private long lives;

    Simulation(long seed, Rules rules) {
        random = new SplittableRandom(seed);
        scenario = new Scenario(rules, random);
        checker = new Checker(this, scenario.nodes);
        nodes = new SimNode[scenario.nodes];
        disks = new Disk[scenario.nodes];
        unreachable = new int[scenario.nodes];
        for (int i = 0; i < nodes.length; i++) {
            disks[i] = new Disk(membership(), SimMembers.of(scenario.voters()));
            nodes[i] = new SimNode(i, this, disks[i]);
        }
        for (int i = 0; i < clients.length; i++) {
            clients[i] = new SimClient(i + 1, this);
        }
    }

    /** Most groups have begun already, with all nodes. */
    private JoinState membership() {
        JoinState begun = JoinState.empty(++lives);
        return scenario.rules.faults() == Rules.FaultProfile.EMPTIED ? begun : begun.withStatus(JoinStatus.FULL);
    }

    void run() {
        try {
            runToTheEnd();
        } catch (IllegalStateException e) {
            // A node that finds what was committed gone stops for good, and a human is called.
            boolean isFound = String.valueOf(e.getMessage()).contains("below the commit index");
            if (!isFound || !checker.areDisksBroken()) {
                throw e;
            }
        }
    }

    private void runToTheEnd() {
        int steps = STEPS_MIN + random.nextInt(STEPS_MAX - STEPS_MIN);
        for (int step = 0; step < steps; step++) {
            step();
        }
        calm();
        int rounds = 0;
        while (!isDone()) {
            if (++rounds > ROUNDS_MAX) {
                if (isChangeCutShort()) {
                    return;
                }
                throw new AssertionError("no progress though all is well: " + describe());
            }
            round();
        }
        for (SimNode node : nodes) {
            checker.onEnd(node);
        }
    }

    private void step() {
        now++;
        if (scenario.rules.faults() == Rules.FaultProfile.MEMBERS && random.nextInt(3) == 0
                || (scenario.hasVariants() || scenario.hasStuckCalls() || scenario.hasDrift())
                        && random.nextInt(15) == 0) {
            live();
            return;
        }
        if (scenario.isRestoreSlow && random.nextInt(12) == 0) {
            snapshotOrRestart(random.nextInt(nodes.length));
            return;
        }
        int choice = random.nextInt(1000);
        SimNode node = nodes[random.nextInt(nodes.length)];
        if (choice < scenario.faultsPerMille) {
            fault();
        } else if (choice < 400) {
            deliverOne();
        } else if (choice < 500) {
            clients[random.nextInt(clients.length)].act();
        } else if (node == null) {
            if (random.nextInt(4) == 0) {
                start(random.nextInt(nodes.length));
            }
        } else if (choice < 700) {
            executeOne(node);
        } else if (choice < 850) {
            node.host.release(random.nextInt(scenario.instances), 1 + random.nextInt(6));
            node.writeCheckpoint();
        } else if (choice < 880) {
            if (random.nextInt(100) < scenario.flushPercent) {
                node.flush();
            }
        } else if (choice < 970) {
            node.tick();
        } else if (choice < 985) {
            node.host.queries.ask(random.nextInt(scenario.instances));
        } else if (choice < 993) {
            node.host.recovery.step(random.nextInt(scenario.instances));
        } else {
            node.host.snapshotIfPossible(0);
        }
    }

    /** All go on for a while, so that members can be changed: whoever leads gives a node a vote at times, or takes it away. */
    private void live() {
        for (int i = 0; i < FLIGHTS_PER_LIFE; i++) {
            deliverOne();
        }
        clients[random.nextInt(clients.length)].act();
        for (SimNode node : nodes) {
            if (node == null) {
                continue;
            }
            node.tick();
            executeOne(node);
            node.host.release(random.nextInt(scenario.instances), 1 + random.nextInt(6));
            if (random.nextInt(100) < scenario.flushPercent) {
                node.flush();
            }
            if (scenario.trouble != Scenario.Trouble.NONE) {
                node.host.recovery.step(random.nextInt(scenario.instances));
            }
            if (scenario.hasDrift() && random.nextInt(4) == 0) {
                node.host.snapshotIfPossible(0);
            }
            if (scenario.changesMembers && node.role == SimNode.Role.LEADER && random.nextInt(8) == 0) {
                node.changeVote(random.nextInt(nodes.length));
            }
        }
    }

    private void snapshotOrRestart(int target) {
        SimNode node = nodes[target];
        if (node == null) {
            start(target);
        } else if (disks[target].snapshot.last().index() > 0 && random.nextInt(12) == 0) {
            crash(target, false);
            start(target);
        } else {
            node.host.snapshotIfPossible(0);
        }
    }

    private void executeOne(SimNode node) {
        int ordinal = random.nextInt(scenario.instances);
        boolean isSlow = ordinal == scenario.instances - 1 && random.nextInt(scenario.slowness) > 0;
        if (!isSlow && node.host.instances[ordinal].step()) {
            node.report();
        }
    }

    // Faults

    private void fault() {
        if (scenario.rules.faults() == Rules.FaultProfile.EMPTIED && random.nextInt(4) == 0) {
            empty(random.nextInt(nodes.length));
            return;
        }
        // The leader is the one whose loss matters most.
        int target = random.nextInt(3) == 0 ? someLeaderOrNode() : random.nextInt(nodes.length);
        int kind = random.nextInt(12);
        if (scenario.isStormy && random.nextInt(4) > 0) {
            kind = STORM[random.nextInt(STORM.length)];
        } else if (scenario.rules.faults() != Rules.FaultProfile.ANY && random.nextBoolean()) {
            int[] kinds = scenario.isDiskLying
                    ? BAD_DISKS
                    : scenario.rules.faults() == Rules.FaultProfile.EMPTIED ? EMPTIED : AMNESIA;
            kind = kinds[random.nextInt(kinds.length)];
        }
        switch (kind) {
            case 0 -> crash(target, true);
            case 1, 2 -> crash(target, false);
            case 3 -> {
                // A power cut takes more than one at times.
                for (int i = 0; i < nodes.length; i++) {
                    if (random.nextInt(4) == 0) {
                        crash(i, true);
                    }
                }
            }
            case 4 -> stop(target);
            case 5, 6 -> start(target);
            case 7 -> unreachable[target] = random.nextInt(1 << nodes.length);
            case 8 -> Arrays.fill(unreachable, 0);
            case 9 -> isolate(target);
            case 10 -> {
                if (nodes[target] != null && nodes[target].role != SimNode.Role.LEADER) {
                    nodes[target].election.campaign(false);
                }
            }
            default -> {
                SimClient client = clients[random.nextInt(clients.length)];
                if (random.nextInt(3) == 0) {
                    client.reopen();
                } else {
                    client.disconnect();
                }
            }
        }
    }

    private void isolate(int target) {
        unreachable[target] = -1;
        for (int i = 0; i < nodes.length; i++) {
            unreachable[i] |= 1 << target;
        }
    }

    /** The process dies, and with it what it held in memory; the power too, and with it what the process wrote last. */
    private void crash(int target, boolean isPowerCut) {
        SimNode node = nodes[target];
        if (node == null) {
            return;
        }
        Disk disk = disks[target];
        if (isPowerCut) {
            disk.reported = null;
            breakDisk(disk);
        } else if (random.nextBoolean()) {
            // What was handed to the operating system in time is safe from the death of the process.
            disk.log.flushedIndex = disk.log.last().index();
        }
        forget(disk);
        checker.onCrash(target);
        nodes[target] = null;
        if (isMajorityLost()) {
            checker.onMajorityLost();
        }
    }

    /** The node comes back with another disk; never so many that a majority of the disks lacks something. */
    private void empty(int target) {
        int full = 0;
        for (int i = 0; i < disks.length; i++) {
            full += i != target && disks[i].membership.status() == JoinStatus.FULL && !disks[i].hasLost ? 1 : 0;
        }
        if (full <= nodes.length / 2) {
            return;
        }
        crash(target, false);
        Disk other = new Disk(JoinState.empty(++lives), SimMembers.of(scenario.voters()));
        other.starts = disks[target].starts;
        other.hasLost = true;
        disks[target] = other;
    }

    /** Whether a vote that a node has given in an earlier life may still be counted: it is waited for until that is over. */
    boolean isVoteUnderWay(int voter) {
        for (SimNode node : nodes) {
            if (node != null && node.election.isCountingVoteOf(voter)) {
                return true;
            }
        }
        return flights.stream().anyMatch(flight -> flight.from == voter && flight.message instanceof Wire.Vote);
    }

    private static void forget(Disk disk) {
        disk.hasLost |= disk.log.loses(disk.trulyReported);
        disk.log.crash();
        disk.trulyKnown = Watermark.NONE;
    }

    private void breakDisk(Disk disk) {
        if (scenario.isTorn) {
            // Behind the first entry that is not whole, the node truncates its log when it starts.
            SimLog log = disk.log;
            log.flushedIndex += random.nextInt((int) (log.last().index() - log.flushedIndex) + 1);
        }
        long kept = disk.log.base().index();
        if (scenario.isDiskLying && random.nextInt(3) > 0 && disk.log.flushedIndex > kept) {
            disk.log.flushedIndex = kept + random.nextInt((int) (disk.log.flushedIndex - kept));
            checker.onDiskBroken();
        }
    }

    private void stop(int target) {
        SimNode node = nodes[target];
        if (node != null) {
            Disk disk = disks[target];
            // Nobody waits for what is not written yet, unless there is time.
            boolean isFlushed = random.nextBoolean()
                    || disk.log.flushedIndex == disk.log.last().index();
            if (isFlushed) {
                disk.log.flushedIndex = disk.log.last().index();
            }
            if (!node.votes.isRecovering() && scenario.rules.leavesNote(isFlushed)) {
                disk.stopped = node.votes.watermark();
            }
            if (!isFlushed) {
                forget(disk);
            }
            checker.onCrash(target);
            nodes[target] = null;
            if (isMajorityLost()) {
                checker.onMajorityLost();
            }
        }
    }

    private void start(int target) {
        if (nodes[target] == null) {
            nodes[target] = new SimNode(target, this, disks[target]);
        }
    }

    /** So many have lost entries at once that they had acknowledged that no promise holds for what is covered. */
    boolean isMajorityLost() {
        int lost = 0;
        for (int i = 0; i < disks.length; i++) {
            lost |= disks[i].hasLost ? 1 << i : 0;
        }
        for (Disk disk : disks) {
            SimMembers members = disk.log.members();
            if (SimMembers.isMajority(lost, members.voters())
                    || members.isJoint() && SimMembers.isMajority(lost, members.before())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the newest log of those that vote has the entry of a result, or one that may be it: else none can count on it. */
    boolean isHeldByNewest(Watermark released, SimMembers members) {
        SimLog newest = disks[Integer.numberOfTrailingZeros(members.all())].log;
        for (int i = 0; i < disks.length; i++) {
            SimLog log = disks[i].log;
            boolean votes = (members.all() >> i & 1) != 0;
            newest = votes && log.last().compareTo(newest.last()) > 0 ? log : newest;
        }
        long termThere = newest.termAt(released.index());
        return termThere >= 0 && termThere <= released.term()
                || released.index() <= newest.base().index();
    }

    // The network

    void send(int from, int to, Wire message) {
        if (!hasWay(from, to, message)) {
            return;
        }
        if (flights.size() >= MESSAGES_MAX) {
            flights.remove(random.nextInt(flights.size()));
        }
        flights.add(new Flight(from, to, message));
    }

    /** A node has links to the members that it knows, and answers on the connection on which it was asked. */
    private boolean hasWay(int from, int to, Wire message) {
        SimNode sender = nodes[from];
        boolean isLinked = !scenario.changesMembers
                || sender == null
                || sender.role == SimNode.Role.LEADER // it has added those without a vote
                || (sender.disk.log.members().all() >> to & 1) != 0;
        boolean isReply = message instanceof Wire.Appended || message instanceof Wire.Vote;
        return isLinked || isReply || scenario.rules.answersStrangers() && message.isTold();
    }

    Stream<SimNode> reachableFrom(SimNode from) {
        return Arrays.stream(nodes)
                .filter(to -> to != null && (to.id == from.id || (unreachable[from.id] >> to.id & 1) == 0));
    }

    private void deliverOne() {
        if (flights.isEmpty()) {
            return;
        }
        // Mostly one of the oldest, so that things go on; any of them at times.
        int bound = random.nextInt(4) == 0 ? flights.size() : Math.min(flights.size(), 6);
        int at = random.nextInt(bound);
        Flight flight = flights.get(at);
        if (random.nextInt(100) >= scenario.duplicatePercent) {
            flights.remove(at);
        }
        if (random.nextInt(100) >= scenario.lossPercent) {
            deliver(flight);
        }
    }

    private void deliver(Flight flight) {
        boolean isReachable = (unreachable[flight.from] >> flight.to & 1) == 0;
        SimNode node = nodes[flight.to];
        if (node != null && isReachable) {
            node.receive(flight.from, flight.message);
        }
    }

    /** Whether what takes its time is done at once. */
    boolean isSoon() {
        return isCalm || random.nextInt(3) == 0;
    }

    /** Is true once in so many times, until the faults end. */
    boolean isFault(int oneIn) {
        return !isCalm && random.nextInt(oneIn) == 0;
    }

    /** Whether a restore ends at this tick. Most outlast an election timeout. */
    boolean isRestoreOver() {
        return random.nextInt(isCalm ? 4 : 15) == 0;
    }

    // Clients

    boolean isLost() {
        return !isCalm && random.nextInt(100) < scenario.lossPercent;
    }

    int someLeaderOrNode() {
        int node = random.nextInt(nodes.length);
        for (int i = 0; i < nodes.length; i++) {
            if (nodes[node] != null && nodes[node].role == SimNode.Role.LEADER) {
                return node;
            }
            node = (node + 1) % nodes.length;
        }
        return node;
    }

    void tell(int node, Outcome outcome, byte status) {
        long clientId = outcome.clientId();
        if (clientId > 0 && clients[(int) clientId - 1].attached == node) {
            clients[(int) clientId - 1].onOutcome(outcome, status);
        }
    }

    long nowNanos() {
        return now / 20 + 2;
    }

    // The end

    private void calm() {
        isCalm = true;
        Arrays.fill(unreachable, 0);
        for (int i = 0; i < nodes.length; i++) {
            start(i);
        }
    }

    /**
     * Whether people have to help. Ratis lets a node vote only when a leader has spoken to it after the change, so that a change
     * that was cut short may lack a majority; and one who has forgotten the change does not know whom to ask.
     */
    private boolean isChangeCutShort() {
        return scenario.changesMembers
                && (checker.isLossPossible()
                        || Arrays.stream(nodes)
                                .anyMatch(node -> node.voters.members().isJoint()
                                        || node.voters.isToVote() && !node.voters.votes()));
    }

    private void round() {
        now += 20;
        for (SimNode node : nodes) {
            node.tick();
            node.host.recovery.step();
        }
        for (SimClient client : clients) {
            client.act();
        }
        for (int turn = 0; turn < 4; turn++) {
            List<Flight> arriving = new ArrayList<>(flights);
            flights.clear();
            arriving.forEach(this::deliver);
            for (SimNode node : nodes) {
                for (SimInstance instance : node.host.instances) {
                    node.host.drain(instance.ordinal);
                }
                node.writeCheckpoint();
                node.report();
                node.flush();
            }
        }
    }

    private boolean isDone() {
        for (SimClient client : clients) {
            if (!client.isDone()) {
                return false;
            }
        }
        for (SimNode node : nodes) {
            if (node.host.gate.unsettled() > 0
                    || (scenario.hasDisputes() || scenario.hasStuckCalls()) && !hasRecovered(node.host)
                    || node.host.isRestoring()
                    || node.disk.membership.status() != JoinStatus.FULL) {
                return false;
            }
        }
        return true;
    }

    private boolean hasRecovered(SimHost host) {
        return host.isFit()
                && !host.checkpoints.hasDissent()
                && !host.checkpoints.decisions().isHalted()
                && host.gate.releasedSequence() >= checker.lastFinal();
    }

    String describe() {
        StringBuilder text = new StringBuilder(scenario.toString());
        for (int i = 0; i < nodes.length; i++) {
            SimNode node = nodes[i];
            text.append("\n  node ").append(i).append(": log=").append(disks[i].log.last());
            text.append(", members=").append(disks[i].log.members());
            if (node != null) {
                text.append(", role=").append(node.role).append(", term=").append(disks[i].term);
                text.append(", commitIndex=").append(node.commitIndex);
                text.append(", applied=").append(node.host.appliedIndex());
                text.append(", standing=").append(disks[i].membership.status());
                text.append(", isRecovering=").append(node.votes.isRecovering());
                text.append(", watermark=").append(node.votes.watermark());
                text.append(", waiting=").append(node.host.gate.waiting());
                text.append(", unsettled=").append(node.host.gate.unsettled());
                text.append(", isRestoring=").append(node.host.isRestoring());
                text.append(", isFit=").append(node.host.isFit());
                text.append(", snapshot=").append(disks[i].snapshot.last());
                text.append(", instances=").append(Arrays.toString(node.host.instances));
                text.append(", stuck=").append(node.host.instances[0].limits.stuck());
                text.append(", stances=").append(node.host.checkpoints.stances());
                text.append(", ").append(node.host.checkpoints.decisions());
            }
        }
        for (SimClient client : clients) {
            text.append("\n  ").append(client);
        }
        return text.toString();
    }
}
