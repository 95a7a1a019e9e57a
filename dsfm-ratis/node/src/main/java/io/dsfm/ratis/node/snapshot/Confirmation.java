package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.member.VoterPoll;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.group.coordination.Polls;
import io.dsfm.ratis.node.group.state.StateMessages.Reply;
import io.dsfm.ratis.node.group.state.StatePoll;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.node.snapshot.JobSteps.Validity;
import io.dsfm.ratis.proto.Peer.StatePoll.Effort;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Captures an instance's state for a portable snapshot, and gets a majority of the voters' instances to confirm it.
 *
 * <ol>
 *   <li>This node proposes an entry that no voter has passed. Each voter's instances will take a digest there.
 *   <li>The writer, the instance that supplies the snapshot, captures its state there. Its digest starts a {@link StatePoll}.
 *   <li>Once the file is written, {@link SnapshotJob#seal} waits until a majority has the writer's digest.
 * </ol>
 *
 * <p>Threading: the thread of a {@link JobSteps job}, which blocks. The capture runs on the writer's thread.
 */
final class Confirmation {
    /** A voter that takes longer to answer is probably down. */
    private static final Duration REPLY = Duration.ofMillis(250);

    /** How long a reply may take that the majority needs. */
    private static final Duration NEEDED_REPLY = Duration.ofSeconds(2);

    /** How long too few voters may be able to vote, for example during a restart. */
    private static final long MAJORITY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A log that gets no entry for this long may not reach the agreed one. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long a written snapshot waits for lagging voters before another attempt asks the leader too. */
    private static final long FOLLOWERS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long that attempt waits for lagging voters that execute nothing. */
    private static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** So many proposals must reach every answering voter in time, which compares them all. Later ones need only a majority. */
    private static final int ATTEMPTS_FOR_ALL = 4;

    private static final int ATTEMPTS_MAX = 32;

    /** The most entries by which the first proposal is ahead of the log, because that estimate may include a timeout. */
    private static final long FIRST_LEAD_MAX = 32;

    /** A proposal of this index costs no digest, and only shows who is willing. */
    private static final long NEVER = Long.MAX_VALUE - 1;

    /** Runs on the writer's thread. */
    interface Capture<T> {
        T run(Replica replica, Origin origin) throws IOException;
    }

    /** Too few instances could confirm a state, whichever of them wrote it. */
    static final class NoMajorityException extends IOException {
        private static final long serialVersionUID = 1;

        NoMajorityException() {
            super("no majority of the voters' instances can confirm the state; start any missing voter");
        }
    }

    /**
     * The voters' answer to a proposed entry.
     *
     * @param hasMajority whether enough instances are willing to vote
     * @param isInTime whether enough of them had not passed the entry
     * @param lateBy by how many entries the furthest voter had passed it, or 0
     */
    private record Answer(boolean hasMajority, boolean isInTime, long lateBy) {}

    private final Execution execution;
    private final StateProtocol protocol;
    private final JobSteps steps;
    private final Instance writer;
    private final List<String> voters;
    private final boolean ignoresAbsent;

    /** The voters that have not answered in time, and are no longer waited for. */
    private final Set<String> silent = new HashSet<>();

    private final Headway waiting = new Headway();

    private volatile Effort effort;
    private volatile boolean hasBegun;
    private volatile @Nullable StatePoll poll;
    private volatile long digest;
    private boolean isConfirmed;

    /** {@code followsSettlement} tells whether an operator has settled a dispute since the last snapshot. */
    Confirmation(
            Execution execution, StateProtocol protocol, JobSteps steps, Instance writer, boolean followsSettlement) {
        this.execution = execution;
        this.protocol = protocol;
        this.steps = steps;
        this.writer = writer;
        this.voters = protocol.voters();
        this.ignoresAbsent = followsSettlement || protocol.trustsLeader();
        this.effort = protocol.needsAllVoters() ? Effort.ALL : Effort.FOLLOWERS;
    }

    // Agreeing on an entry

    <T> T capture(Capture<T> task) throws IOException {
        steps.report(() -> "agreeing with the voters on the snapshot's last entry");
        try {
            // A first guess from one round trip, because a late proposal can waste a slow digest.
            long before = lastIndex();
            proposeToMajority(NEVER);
            long lead = Math.min(FIRST_LEAD_MAX, 2 * Math.max(0, lastIndex() - before));
            for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
                long index = lastIndex() + lead;
                Answer answer = proposeToMajority(index);
                try {
                    if (answer.isInTime() && (answer.lateBy() == 0 || attempt > ATTEMPTS_FOR_ALL)) {
                        return captureAt(index, task);
                    }
                } catch (JobSteps.ObsoleteException e) {
                    if (hasBegun) {
                        throw e;
                    }
                }
                long lateBy = Math.max(answer.lateBy(), lastIndex() - index);
                lead = lateBy > 0 && lastIndex() > index - lead ? 2 * (lead + lateBy) : 0;
                steps.sleep();
            }
            steps.hasFoundNoEntry = true;
            throw new JobSteps.ObsoleteException(
                    "too few voters could take a digest at the same entry; check their load and the network: attempts="
                            + ATTEMPTS_MAX);
        } finally {
            if (poll == null) {
                protocol.unwatch(voters, effort);
            }
        }
    }

    private long lastIndex() throws IOException {
        steps.requireState();
        long index = execution.feed().lastIndex();
        if (index == Long.MAX_VALUE || !writer.isTrusted()) {
            throw new JobSteps.ObsoleteException("the instance was quarantined, or is being restored");
        }
        return index;
    }

    private Answer proposeToMajority(long index) throws IOException {
        long startNanos = System.nanoTime();
        Answer answer = propose(index);
        while (!answer.hasMajority()) {
            if (System.nanoTime() - startNanos > MAJORITY_NANOS) {
                throw new NoMajorityException();
            }
            LockSupport.parkNanos(this, RETRY_NANOS);
            steps.sleep();
            steps.requireState();
            if (propose(NEVER).hasMajority()) {
                return new Answer(true, false, 0);
            }
        }
        return answer;
    }

    /** Asks for a digest after the first entry from {@code index} on, in place of any earlier proposal. */
    private Answer propose(long index) {
        Function<String, CompletableFuture<Reply>> question = protocol.watch(index, effort, writer);
        VoterPoll<Reply> replies = new VoterPoll<>();
        Map<Boolean, List<String>> bySilence = voters.stream().collect(Collectors.partitioningBy(silent::contains));
        CompletableFuture<Void> awaited = Polls.ask(replies, bySilence.getOrDefault(false, List.of()), question);
        CompletableFuture<Void> rest = Polls.ask(replies, bySilence.getOrDefault(true, List.of()), question);
        Polls.await(awaited, REPLY);
        if (!couldConfirm(replies.replies().values(), Long.MAX_VALUE) && effort == Effort.ALL) {
            silent.clear();
            Polls.await(CompletableFuture.allOf(awaited, rest), NEEDED_REPLY);
        }
        silent.addAll(replies.inFlight());

        Collection<Reply> all = replies.replies().values();
        boolean hasMajority = couldConfirm(all, Long.MAX_VALUE);
        if (!hasMajority) {
            effort = Effort.ALL;
        }
        // A node that is installing a snapshot does not know its last index.
        long furthest = all.stream()
                .mapToLong(Reply::lastIndex)
                .filter(last -> last != Long.MAX_VALUE)
                .reduce(index, Math::max);
        return new Answer(hasMajority, couldConfirm(all, index), furthest - index);
    }

    private boolean couldConfirm(Collection<Reply> replies, long index) {
        List<List<StateVote>> expected = replies.stream()
                .map(reply -> reply.votes().stream()
                        .map(vote -> expected(vote, reply, index))
                        .toList())
                .toList();
        return StateCount.couldConfirm(expected, voters.size(), ignoresAbsent);
    }

    private static StateVote expected(StateVote vote, Reply reply, long index) {
        if (vote.equals(StateVote.NO_SAY)) {
            return vote;
        }
        if (reply.lastIndex() > index) {
            return StateVote.MISSING;
        }
        return reply.isForecast() ? vote : StateVote.PENDING;
    }

    // Capturing the state

    private <T> T captureAt(long index, Capture<T> task) throws IOException {
        Headway log = new Headway();
        BooleanSupplier isLogShort = () -> {
            long lastIndex = execution.feed().lastIndex();
            return lastIndex < index && log.idleNanos(lastIndex, System.nanoTime()) > IDLE_NANOS;
        };
        return steps.start(writer, index, isLogShort, replica -> {
                    if (!writer.hasJustReached(index)) {
                        throw new JobSteps.ObsoleteException("the instance has passed the entry");
                    }
                    hasBegun = true;
                    pollAfterDigest(StatePoint.of(replica, false));
                    return task.run(replica, steps.origin(writer, replica, this::validity));
                })
                .await();
    }

    /** The comparison uses the digest that the snapshot takes anyway, because a second one could be slow. */
    private void pollAfterDigest(StatePoint point) {
        var unused = writer.samples.nextDigest().thenAccept(taken -> {
            if (taken.equals(point)) {
                digest = writer.samples.vote(point).digest();
                poll = protocol.compare(point, effort);
            }
        });
    }

    // Counting the votes

    /** The job calls it repeatedly once the snapshot is written. */
    private Validity validity() {
        StatePoll current = poll;
        Validity validity = isConfirmed ? Validity.VALID : current == null ? Validity.INVALID : count(current);
        if (validity == Validity.INVALID) {
            steps.isUnconfirmed = true;
        }
        return validity;
    }

    private Validity count(StatePoll current) {
        boolean isOpen = current.isOpen(); // read before the votes
        OptionalLong majority = current.confirmed(ignoresAbsent);
        if (majority.isPresent()) {
            protocol.needsAllVoters(false);
            isConfirmed = digest == majority.getAsLong();
            return isConfirmed ? Validity.VALID : Validity.INVALID;
        }
        // A difference soon becomes a dispute, which another attempt would not end.
        boolean mayChange = isOpen || current.digests().size() > 1;
        long idleNanos = waiting.idleNanos(effort == Effort.ALL ? current.steps() : 0, System.nanoTime());
        if (mayChange && idleNanos < (isOpen && effort == Effort.ALL ? ALL_NANOS : FOLLOWERS_NANOS)) {
            current.advance();
            return Validity.PENDING;
        }
        protocol.needsAllVoters(true);
        return Validity.INVALID;
    }
}
