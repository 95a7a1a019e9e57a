package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.group.state.StateMessages.Reply;
import io.dsfm.ratis.node.group.state.StateMessages.Request;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.Peer.StatePoll.Effort;
import io.dsfm.ratis.proto.Peer.StatePoll.Purpose;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gets a majority to confirm one snapshot's state. The voters first agree to take a digest at an entry that they have not passed, and
 * are polled once the writer has captured that entry.
 *
 * <p>Threading: the snapshot's thread, which blocks in {@link #appoint}. The writer's thread calls {@link #onCaptured}.
 */
public final class Confirmation {
    /** A voter that takes longer to answer is probably down. */
    private static final long REPLY_MILLIS = 250;

    /** How long a reply may take that the majority needs. */
    private static final long NEEDED_REPLY_MILLIS = 2_000;

    /** How long a written snapshot waits for lagging voters before another attempt asks the leader too. */
    private static final long FOLLOWERS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long that attempt waits for lagging voters that execute nothing. */
    private static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The voters' answer to an appointment.
     *
     * @param hasMajority whether enough instances are willing to vote
     * @param isInTime whether enough of them had not passed the entry
     * @param lateBy by how many entries the furthest voter had passed it, or 0
     */
    public record Answer(boolean hasMajority, boolean isInTime, long lateBy) {}

    public enum Verdict {
        PENDING,
        CONFIRMED,
        /** The state is outvoted, or too few instances have voted. */
        UNCONFIRMED
    }

    private final StateProtocol protocol;
    private final String self;
    private final List<String> voters;
    private final Instance writer;
    private final boolean ignoresAbsent;

    /** The voters that have not answered in time, and are no longer waited for. */
    private final Set<String> silent = new HashSet<>();

    private final Headway waiting = new Headway();
    private volatile Effort effort;
    private volatile @Nullable StatePoll poll;
    private volatile long digest;
    private boolean isConfirmed;

    Confirmation(StateProtocol protocol, String self, List<String> voters, Instance writer, boolean ignoresAbsent) {
        this.protocol = protocol;
        this.self = self;
        this.voters = voters;
        this.writer = writer;
        this.ignoresAbsent = ignoresAbsent;
        this.effort = protocol.needsAllVoters ? Effort.ALL : Effort.FOLLOWERS;
    }

    /** Asks for a digest after the first entry from {@code index} on, in place of any earlier appointment. */
    public Answer appoint(long index) {
        Request request = at(index, Purpose.WATCH);
        Map<String, CompletableFuture<Reply>> asked = new HashMap<>();
        Reply own = protocol.appoint(self, request, writer);
        voters.forEach(voter -> asked.put(
                voter, voter.equals(self) ? CompletableFuture.completedFuture(own) : protocol.ask(voter, request)));

        List<Reply> replies = await(asked, REPLY_MILLIS);
        if (!couldConfirm(replies, Long.MAX_VALUE) && effort == Effort.ALL) {
            silent.clear();
            replies = await(asked, NEEDED_REPLY_MILLIS);
        }
        boolean hasMajority = couldConfirm(replies, Long.MAX_VALUE);
        if (!hasMajority) {
            effort = Effort.ALL;
        }
        // A node that is installing a snapshot does not know its last index.
        long furthest = replies.stream()
                .mapToLong(Reply::lastIndex)
                .filter(last -> last != Long.MAX_VALUE)
                .reduce(index, Math::max);
        return new Answer(hasMajority, couldConfirm(replies, index), furthest - index);
    }

    private Request at(long index, Purpose purpose) {
        return new Request(purpose, new StatePoint(new EntryId(0, index), 0, 0, 0, 0, false), effort);
    }

    private List<Reply> await(Map<String, CompletableFuture<Reply>> asked, long timeoutMillis) {
        CompletableFuture<?>[] awaited = asked.entrySet().stream()
                .filter(each -> !silent.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(awaited)
                .handle((done, failure) -> true)
                .completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
                .join();
        List<Reply> replies = new ArrayList<>();
        asked.forEach((voter, reply) -> {
            if (!reply.isDone()) {
                silent.add(voter);
            } else if (!reply.isCompletedExceptionally()) {
                replies.add(reply.join());
            }
        });
        return replies;
    }

    private boolean couldConfirm(List<Reply> replies, long index) {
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

    /** Withdraws the appointment, unless the state has been captured. */
    public void cancel() {
        if (poll == null) {
            Stream.concat(Stream.of(self), voters.stream()).distinct().forEach(node -> {
                var unused = protocol.ask(node, at(0, Purpose.UNWATCH));
            });
        }
    }

    /** The writer has taken its digest at this point. */
    public void onCaptured(StatePoint point) {
        digest = writer.samples.vote(point).digest();
        poll = protocol.compare(point, effort);
    }

    /** Call it repeatedly once the snapshot is written. */
    public Verdict verdict() {
        StatePoll current = poll;
        if (current == null || isConfirmed) {
            return isConfirmed ? Verdict.CONFIRMED : Verdict.UNCONFIRMED;
        }
        boolean isOpen = current.isOpen(); // read before the votes
        OptionalLong majority = current.confirmed(ignoresAbsent);
        if (majority.isPresent()) {
            protocol.needsAllVoters = false;
            isConfirmed = digest == majority.getAsLong();
            return isConfirmed ? Verdict.CONFIRMED : Verdict.UNCONFIRMED;
        }
        // A difference soon becomes a dispute, which another attempt would not end.
        boolean mayChange = isOpen || current.digests().size() > 1;
        long idleNanos = waiting.idleNanos(effort == Effort.ALL ? current.steps() : 0, System.nanoTime());
        if (mayChange && idleNanos < (isOpen && effort == Effort.ALL ? ALL_NANOS : FOLLOWERS_NANOS)) {
            current.advance();
            return Verdict.PENDING;
        }
        protocol.needsAllVoters = true;
        return Verdict.UNCONFIRMED;
    }
}
