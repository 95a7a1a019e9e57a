package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.release.Watermark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs: Raft, as Apache Ratis does it, with the framework's rules at its hooks. Appends in memory first and
 * flushes later; a vote and a term are written before they are told.
 */
final class SimNode {

    enum Role {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER
    }

    static final long TICK_NANOS = 100_000_000L;
    static final int ELECTION_TICKS_MIN = 5;
    private static final int LEASE_TICKS = 3;
    private static final int ENTRIES_PER_APPEND = 4;

    final int id;
    final Simulation simulation;
    final Scenario scenario;
    final Checker checker;
    final Disk disk;
    final SimHost host;
    VoteRule votes;
    final SimVoters voters;
    final SimEnrolment enrolment;
    final SimElection election;
    private final SimDisputes disputes = new SimDisputes(this);

    Role role = Role.FOLLOWER;
    int leader = Disk.NO_NODE;
    long clock;
    long commitIndex;
    /** Up to here this node's log is that of the leader of this term. */
    private long matchedIndex;

    private final long[] nextIndex;
    private final long[] flushedBy;
    private final long[] ackedTick;
    private EntryId lastReport = EntryId.NONE;

    SimNode(int id, Simulation simulation, Disk disk) {
        this.id = id;
        this.simulation = simulation;
        this.scenario = simulation.scenario;
        this.checker = simulation.checker;
        this.disk = disk;
        disk.starts++;
        votes = startVotes();
        enrolment = new SimEnrolment(this, disk);
        voters = new SimVoters(this);
        election = new SimElection(this);
        nextIndex = new long[scenario.nodes];
        flushedBy = new long[scenario.nodes];
        ackedTick = new long[scenario.nodes];
        commitIndex = disk.snapshot.last().index();
        host = new SimHost(this, disk);
        if (host.isRestoring()) {
            EntryId snapshot = disk.snapshot.executed();
            learn(new Watermark(snapshot.term(), snapshot.index(), 0));
        }
        votes.onLog(lastLog());
        election.resetTimer();
    }

    /** Where the log ends, as the framework is told. */
    EntryId lastLog() {
        return disk.log.isEmpty() ? scenario.rules.endOfEmptyLog(disk.log.base()) : disk.log.last();
    }

    /** Whether a majority has heard this node as the leader of its term since, which has committed something in it. */
    boolean isHeardSince(long sinceClock) {
        return role == Role.LEADER
                && isMajority(other -> ackedTick[other] > sinceClock)
                && disk.log.termAt(commitIndex) == disk.term
                && host.hasApplied(commitIndex);
    }

    private VoteRule startVotes() {
        Watermark stopped = disk.stopped;
        disk.stopped = null;
        if (disk.membership.status() != JoinStatus.FULL && scenario.rules.asksBeforeItTakesPart()) {
            return scenario.rules.uncleanVotes();
        }
        if (stopped != null) {
            return scenario.rules.cleanVotes(stopped);
        }
        if (scenario.level == ReleaseLevel.COMMITTED) {
            return scenario.rules.cleanVotes(Watermark.NONE);
        }
        EntryId reported = disk.reported;
        return reported == null ? scenario.rules.uncleanVotes() : scenario.rules.uncleanVotes(reported);
    }

    /** Whether this node and those others of whom it is true can decide. */
    private boolean isMajority(IntPredicate others) {
        int nodes = 1 << id;
        for (int other = 0; other < scenario.nodes; other++) {
            nodes |= other != id && others.test(other) ? 1 << other : 0;
        }
        return voters.members().isMajority(nodes);
    }

    // Time

    void tick() {
        clock++;
        // As the release thread does before anything else: the time that has passed may have ended the lease.
        host.gate.onLease(hasLease());
        if (clock % 4 == 0) {
            host.verify();
        }
        if (simulation.isSoon()) {
            host.load();
        }
        if (host.isRestoring() && simulation.isRestoreOver()) {
            host.restore();
        }
        host.apply(commitIndex);
        host.tick();
        host.queries.run();
        learn(host.gate.watermark());
        if (!enrolment.isTakingPart()) {
            enrolment.tick();
            return;
        }
        enrolment.onLog();
        voters.follow();
        host.calls.tick();
        if (role == Role.LEADER) {
            if (!host.isFit() && !host.checkpoints.isContradicting()) {
                becomeFollower(disk.term, Disk.NO_NODE);
                return;
            }
            disputes.tick();
            writeCheckpoint();
            sendToAll();
        } else {
            election.tick();
            ask();
        }
        report();
    }

    /** Asks around while there is no leader, or it is not known what was forgotten. */
    private void ask() {
        if (election.ticksWithoutLeader() > ELECTION_TICKS_MIN || votes.isRecovering()) {
            broadcast(new Wire.Question(disk.term, voters.question(lastLog())));
        } else {
            voters.endCensus();
        }
    }

    /** Tells the leader what is executed, if that has changed. */
    void report() {
        EntryId last = host.lastExecuted();
        if (role == Role.LEADER) {
            acknowledge(last);
            voters.onExecuted(id, disk.term, last);
            onCover();
        } else if (leader != Disk.NO_NODE && (!last.equals(lastReport) || clock % 4 == 0)) {
            lastReport = last;
            acknowledge(last);
            simulation.send(
                    id,
                    leader,
                    new Wire.Executed(disk.term, last, host.gate.check().decided()));
        }
    }

    /** A leader's acknowledgement counts as that of the others does: it is written down before it counts. */
    private void acknowledge(EntryId last) {
        if (!last.equals(EntryId.NONE)) {
            disk.trulyReported = EntryId.newest(disk.trulyReported, last);
            disk.reported = scenario.isAcknowledgementRecorded ? votes.toRecord(last) : null;
        }
    }

    private void onCover() {
        host.gate.onLease(hasLease());
        host.gate.onCovered(voters.coveredIndex());
    }

    // Roles

    void becomeLeader() {
        role = Role.LEADER;
        leader = id;
        voters.endCensus();
        checker.onElected(this);
        Arrays.fill(nextIndex, disk.log.last().index() + 1);
        Arrays.fill(flushedBy, 0);
        Arrays.fill(ackedTick, Long.MIN_VALUE / 2);
        voters.onTerm(disk.term, true);
        host.onLeader();
        host.gate.onLeader(disk.term, true);
        append(null);
        sendToAll();
    }

    void becomeFollower(long term, int newLeader) {
        if (term > disk.term) {
            disk.term = term;
            disk.votedFor = Disk.NO_NODE;
            matchedIndex = 0;
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        voters.onTerm(disk.term, false);
        host.gate.onLeader(disk.term, false);
        host.checkpoints.onFollower();
    }

    boolean hasLease() {
        if (role != Role.LEADER) {
            return false;
        }
        return isMajority(other -> clock - ackedTick[other] <= LEASE_TICKS);
    }

    // The log

    /** Takes requests of a client; gives whether they are in the log now. */
    boolean submit(List<Input> inputs, byte[] bytes) {
        boolean isHeld = host.checkpoints.decisions().isHalted()
                || host.checkpoints.rule.hold().refusesRequests();
        if (role != Role.LEADER || !host.hasRoom() || !host.isFit() || isHeld) {
            return false;
        }
        if (scenario.rules.hasCheckpoints()) {
            appendWithCheckpoint(inputs, bytes);
        } else {
            append(nextBatch(inputs, bytes));
        }
        sendToAll();
        return true;
    }

    /** Appends a checkpoint in an entry of its own, if results wait for one. */
    void writeCheckpoint() {
        if (host.checkpoints.appends.isDue()) {
            appendWithCheckpoint(List.of(), new byte[0]);
            sendToAll();
        }
    }

    /** The instances get a copy of the entry. If one is quick, the entry's checkpoint covers its own inputs. */
    private void appendWithCheckpoint(List<Input> requests, byte[] bytes) {
        List<Input> inputs = new ArrayList<>(requests);
        inputs.add(0, Input.Checkpoint.NONE);
        InputBatch batch = nextBatch(inputs, bytes);
        EntryId entry = new EntryId(batch.term(), batch.index());
        disk.log.append(new SimEntry(entry, batch, null));
        host.onAppended(new SimEntry(
                entry,
                InputBatchCodec.decode(
                        batch.term(), batch.index(), batch.bytes().clone()),
                null));
        if (simulation.random.nextBoolean()) {
            host.drain(simulation.random.nextInt(scenario.instances));
        }
        host.checkpoints.appends.complete(entry, batch.bytes());
    }

    void decide(Input.Decision decision) {
        if (host.checkpoints.appends.admits(decision, host.checkpoints.decisionIndex())) {
            append(nextBatch(List.of(decision), new byte[0]));
            host.checkpoints.appends.onDecisionLogged(disk.log.last().index());
            checker.decisions.onAppended(this, decision);
        }
    }

    private InputBatch nextBatch(List<Input> inputs, byte[] bytes) {
        return InputBatch.of(disk.term, disk.log.last().index() + 1, simulation.nowNanos(), inputs, bytes);
    }

    private void append(@Nullable InputBatch batch) {
        append(batch, null);
    }

    /** As leader, gives another node its vote, or takes it away, if nothing is in the way. */
    void changeVote(int other) {
        int level = 1 << id;
        for (int i = 0; i < scenario.nodes; i++) {
            level |= flushedBy[i] >= commitIndex ? 1 << i : 0;
        }
        if (disk.log.termAt(commitIndex) == disk.term) {
            voters.change(other, level);
            proceedWithVoters();
        }
    }

    private void proceedWithVoters() {
        SimMembers next = role == Role.LEADER ? voters.proceed() : null;
        if (next != null) {
            append(null, next);
            sendToAll();
        }
    }

    private void append(@Nullable InputBatch batch, @Nullable SimMembers members) {
        SimEntry entry = new SimEntry(new EntryId(disk.term, disk.log.last().index() + 1), batch, members);
        disk.log.append(entry);
        host.onAppended(entry);
    }

    private void sendToAll() {
        for (int other = 0; other < scenario.nodes; other++) {
            sendAppend(other);
        }
    }

    private void sendAppend(int to) {
        if (to == id) {
            return;
        }
        SimLog log = disk.log;
        long next = Math.min(nextIndex[to], log.last().index() + 1);
        if (next <= log.base().index()) {
            simulation.send(
                    id,
                    to,
                    new Wire.Install(disk.term, disk.snapshot, log.baseMembers(), log.baseMembersIndex(), clock));
            return;
        }
        EntryId previous = new EntryId(log.termAt(next - 1), next - 1);
        simulation.send(
                id,
                to,
                new Wire.Append(
                        disk.term,
                        previous,
                        log.from(next, scenario.isStormy ? 1 : 1 + simulation.random.nextInt(ENTRIES_PER_APPEND)),
                        commitIndex,
                        clock,
                        lastLog(),
                        votes.watermark()));
    }

    private void onAppend(int from, Wire.Append append) {
        if (append.term() < disk.term) {
            refuse(from, append.sentTick());
            return;
        }
        follow(from, append.term());
        votes.onLeader(append.term(), append.leaderLast().index(), append.watermark(), false);
        checker.onTold(disk, append.watermark());
        SimLog log = disk.log;
        EntryId previous = append.previous();
        if (!log.holds(previous)) {
            refuse(from, append.sentTick());
            return;
        }
        for (SimEntry entry : append.entries()) {
            if (!log.holds(entry.id())) {
                take(entry);
            }
        }
        matchedIndex =
                Math.max(matchedIndex, previous.index() + append.entries().size());
        votes.onLog(lastLog());
        checker.onLog(this);
        commit(Math.min(append.commitIndex(), Math.min(matchedIndex, log.flushedIndex)));
        acknowledge(from, append.sentTick());
    }

    private void take(SimEntry entry) {
        SimLog log = disk.log;
        long index = entry.id().index();
        if (index <= log.last().index()) {
            if (index <= commitIndex) {
                throw new IllegalStateException(
                        "the log was truncated below the commit index: node=" + id + ", entry=" + entry.id());
            }
            log.truncateFrom(index);
        }
        log.append(entry);
        host.onAppended(entry);
    }

    private void follow(int from, long term) {
        if (term > disk.term || role != Role.FOLLOWER || leader != from) {
            becomeFollower(term, from);
        }
        election.onLeaderHeard();
        voters.onLeader();
    }

    private void acknowledge(int to, long sentTick) {
        long flushed = Math.min(disk.log.flushedIndex, matchedIndex);
        simulation.send(id, to, new Wire.Appended(disk.term, true, matchedIndex, flushed, sentTick));
    }

    private void refuse(int to, long sentTick) {
        simulation.send(
                id, to, new Wire.Appended(disk.term, false, disk.log.last().index(), 0, sentTick));
    }

    private void onAppended(int from, Wire.Appended reply) {
        if (role != Role.LEADER || reply.term() != disk.term) {
            return;
        }
        ackedTick[from] = Math.max(ackedTick[from], reply.sentTick());
        if (!reply.isAccepted()) {
            nextIndex[from] = Math.max(1, Math.min(nextIndex[from] - 1, reply.matchIndex() + 1));
            return;
        }
        nextIndex[from] = Math.max(nextIndex[from], reply.matchIndex() + 1);
        flushedBy[from] = Math.max(flushedBy[from], reply.flushedIndex());
        commitByMajority();
    }

    private void commitByMajority() {
        flushedBy[id] = disk.log.flushedIndex;
        long byMajority = 0;
        for (long flushed : flushedBy) {
            int holders = 0;
            for (int other = 0; other < scenario.nodes; other++) {
                holders |= flushedBy[other] >= flushed ? 1 << other : 0;
            }
            if (flushed > byMajority && voters.members().isMajority(holders)) {
                byMajority = flushed;
            }
        }
        if (disk.log.termAt(byMajority) == disk.term) {
            host.onDurable(byMajority);
            commit(byMajority);
        }
    }

    private void commit(long index) {
        if (index > commitIndex) {
            commitIndex = index;
            checker.onCommitted(index);
            if (simulation.isSoon()) {
                host.apply(index);
            }
            learn(host.gate.watermark());
            proceedWithVoters();
        }
    }

    private void onInstall(int from, Wire.Install install) {
        if (install.term() < disk.term) {
            return;
        }
        follow(from, install.term());
        SimSnapshot snapshot = install.snapshot();
        long index = snapshot.last().index();
        if (index > commitIndex && !disk.log.holds(snapshot.last())) {
            disk.log.install(snapshot.last(), install.members(), install.membersIndex());
            checker.onStored(id, snapshot);
            disk.snapshot = snapshot;
            commitIndex = index;
            host.onInstalled(snapshot);
        }
        matchedIndex = Math.max(matchedIndex, index);
        votes.onLog(lastLog());
        checker.onLog(this);
        acknowledge(from, install.sentTick());
    }

    void flush() {
        if (disk.log.flushedIndex < disk.log.last().index()) {
            disk.log.flushedIndex = disk.log.last().index();
            if (role == Role.LEADER) {
                commitByMajority();
            } else if (leader != Disk.NO_NODE && matchedIndex > 0) {
                // As old as can be: a flush is no sign that the leader was heard.
                acknowledge(leader, Long.MIN_VALUE / 2);
            }
        }
    }

    void learn(Watermark watermark) {
        votes.learn(watermark);
        checker.onTold(disk, watermark);
    }

    // The wire

    void broadcast(Wire message) {
        for (int to = 0; to < scenario.nodes; to++) {
            if (to != id) {
                simulation.send(id, to, message);
            }
        }
    }

    void receive(int from, Wire message) {
        if (message instanceof Wire.Enrol question) {
            enrolment.onAsked(from, question, lastLog());
            return;
        }
        if (message instanceof Wire.Enrolled answer) {
            enrolment.onAnswer(from, answer);
            return;
        }
        if (!enrolment.isTakingPart() && !(message instanceof Wire.Question)) {
            return;
        }
        boolean isRequestForPreVote = message instanceof Wire.VoteRequest request && request.isPreVote();
        if (message.term() > disk.term && !isRequestForPreVote) {
            becomeFollower(message.term(), Disk.NO_NODE);
        }
        if (message instanceof Wire.Append append) {
            onAppend(from, append);
        } else if (message instanceof Wire.Appended reply) {
            onAppended(from, reply);
        } else if (message instanceof Wire.Executed executed) {
            voters.onExecuted(from, executed.term(), executed.last());
            host.checkpoints.rule.onComputed(String.valueOf(from), executed.computed());
            onCover();
        } else if (message instanceof Wire.VoteRequest request) {
            election.onVoteRequest(from, request);
        } else if (message instanceof Wire.Vote vote) {
            election.onVote(from, vote);
        } else if (message instanceof Wire.Install install) {
            onInstall(from, install);
        } else if (message instanceof Wire.Question question) {
            simulation.send(
                    id,
                    from,
                    new Wire.Answer(
                            disk.term,
                            question.number(),
                            role == Role.LEADER,
                            lastLog(),
                            votes.watermark(),
                            voters.members(),
                            disk.log.membersIndex()));
        } else if (message instanceof Wire.Answer answer) {
            onAnswer(from, answer);
        } else {
            host.calls.receive(from, message);
        }
    }

    private void onAnswer(int from, Wire.Answer answer) {
        if (answer.isLeader()) {
            boolean isFresh = answer.term() == disk.term && answer.number() >>> 20 == disk.starts;
            votes.onLeader(answer.term(), answer.last().index(), answer.watermark(), isFresh);
            checker.onTold(disk, answer.watermark());
        } else {
            learn(answer.watermark());
        }
        voters.onAnswer(from, answer);
        votes.onLog(lastLog());
        checker.onLog(this);
    }
}
