package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.LimitVote;
import io.dsfm.ratis.core.LimitVote.Report;
import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.UncommittedTail;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.InstanceState;
import io.dsfm.ratis.node.instance.StallWatch;
import io.dsfm.ratis.node.instance.Trouble;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.stored.directory.SlowCallStore;
import io.dsfm.ratis.stored.directory.SlowCallStore.Stage;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * This node's part in each {@link LimitVote}. A node joins a vote when one of its instances has {@link Trouble} with a call, or
 * another node asks about one. It then asks all members until the call is decided.
 *
 * <pre>
 * nothing    --trace of a result--&gt; KEPT
 * nothing    --no trace--&gt; WITHHELD --vote--&gt; VOTED_KEEP or VOTED_FAIL
 * any of the last three --a majority to keep, or another node's result--&gt; KEPT
 * any of the last three --a majority to fail--&gt; a final skip
 * </pre>
 *
 * <p>Threading: any thread; nothing blocks. The work is done on a thread of its own, because each step needs an fsync.
 */
public final class LimitAgent {

    private static final Logger LOG = LoggerFactory.getLogger(LimitAgent.class);
    private static final long STOP_SECONDS = 5;

    /** The other members' latest reports about one call, and the members that have yet to answer. */
    private record Poll(Map<String, Report> reports, Set<String> asked) {}

    private final List<StallWatch> watches;
    private final EntryFeed feed;
    private final SlowCallStore slowCalls;
    private final ResultTraces traces;
    private final SkipAgent skips;
    private final LimitPeers peers;
    private final Map<MachineCall, Poll> polls = new HashMap<>();
    private final ExecutorService executor = Executors.newSingleThreadExecutor(Daemons.named("limits"));
    private final RateLimitedWarning warning = new RateLimitedWarning();

    private CompletableFuture<?> turn = CompletableFuture.completedFuture(null);

    public LimitAgent(
            List<StallWatch> watches, SlowCallStore slowCalls, ResultTraces traces, SkipAgent skips, LimitPeers peers) {
        this.watches = watches;
        this.feed = traces.execution().feed();
        this.slowCalls = slowCalls;
        this.traces = traces;
        this.skips = skips;
        this.peers = peers;
    }

    /** Takes the next steps, if there are any. Only the tick thread calls this. */
    public void tick() {
        boolean hasWork = troubles().findAny().isPresent() || slowCalls.hasWithheld();
        if (hasWork && canTakeTurn()) {
            turn = CompletableFuture.runAsync(this::takeTurn, executor).exceptionally(failure -> {
                warning.log(
                        LOG, Level.WARN, "turn", "cannot take part in the vote on a slow call, will retry: " + failure);
                return null;
            });
        }
    }

    /** Answers another node, which makes this one join the vote. Fails if it cannot do that yet. */
    public CompletableFuture<Report> onAsked(MachineCall call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (!feed.isOpen() || !peers.canVote()) {
                        throw new IllegalStateException("this node cannot vote on a call yet");
                    }
                    boolean isWithheld = join(call);
                    return isWithheld ? report(call) : new Report(settledStanding(call), Vote.NONE, Set.of());
                },
                executor);
    }

    /** Keeps the data directory from changing afterwards. */
    public void close() throws InterruptedException {
        executor.shutdown();
        executor.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    }

    private boolean canTakeTurn() {
        return feed.isOpen() && turn.isDone() && !executor.isShutdown();
    }

    private Stream<Trouble> troubles() {
        return watches.stream().map(StallWatch::trouble).filter(Objects::nonNull);
    }

    private void takeTurn() {
        for (StallWatch watch : watches) {
            Trouble trouble = watch.trouble();
            if (trouble != null && slowCalls.stageOf(trouble.call()) == null) {
                onTrouble(watch.instance(), trouble.call());
            }
        }
        slowCalls.withheld().forEach(this::advance);
        polls.keySet().removeIf(call -> !slowCalls.isWithheld(call));
    }

    /** A low-level state machine gets no vote. It only must not wait at a call that has a result. */
    private void onTrouble(Instance instance, MachineCall call) {
        boolean hasVote = !instance.provider().callTimeLimit().isZero() && peers.canVote();
        boolean isKept;
        if (hasVote) {
            boolean isWithheld = join(call);
            isKept = !isWithheld && settledStanding(call) == Standing.KEPT;
        } else {
            isKept = hasResult(call);
        }
        if (isKept) {
            slowCalls.advance(call, Stage.KEPT);
        }
    }

    /** Withholds the call's outcome, unless the call is settled. Returns whether it is withheld. */
    private boolean join(MachineCall call) {
        if (isSkipped(call) || isOverwritten(call)) {
            return false;
        }
        if (slowCalls.stageOf(call) != null) {
            return slowCalls.isWithheld(call);
        }
        return slowCalls.tryWithhold(call, this::hasResult);
    }

    private Standing settledStanding(MachineCall call) {
        if (isSkipped(call)) {
            return Standing.SKIPPED;
        }
        return isOverwritten(call) ? Standing.WITHOUT_ENTRY : Standing.KEPT;
    }

    /** If the log has another entry in the call's place, the traces are that entry's. */
    private boolean hasResult(MachineCall call) {
        watches.forEach(watch -> watch.instance().fence());
        return !hasOtherEntry(call) && !traces.find(call).isEmpty();
    }

    private void advance(MachineCall call) {
        if (isSkipped(call) || isOverwritten(call)) {
            slowCalls.remove(call);
            return;
        }
        Poll poll = polls.computeIfAbsent(
                call, unused -> new Poll(new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet()));
        if (slowCalls.stageOf(call) == Stage.WITHHELD) {
            cast(call, voteOn(call, poll).choice(hasWaited(call)));
        }
        switch (voteOn(call, poll).decision()) {
            case FAIL -> skips.fail(call);
            case KEEP -> slowCalls.advance(call, Stage.KEPT);
            case NONE -> peers.members().forEach(member -> ask(member, call, poll));
        }
    }

    private void cast(MachineCall call, Vote choice) {
        if (choice == Vote.NONE) {
            return;
        }
        if (choice == Vote.KEEP || isKnownReleased(call)) {
            slowCalls.advance(call, Stage.VOTED_KEEP);
        } else {
            skips.voteToFail(call);
        }
    }

    /** A checkpoint may have arrived since this node joined, from a leader that is gone now. */
    private boolean isKnownReleased(MachineCall call) {
        return !hasOtherEntry(call) && !traces.findReleased(call).isEmpty();
    }

    /** A report stays valid if its sender fails afterwards, because its promise and its vote are durable. */
    private void ask(String member, MachineCall call, Poll poll) {
        if (!member.equals(peers.self()) && !poll.asked.contains(member)) {
            poll.asked.add(member);
            CompletableFuture<?> unused = peers.ask(member, call).whenComplete((report, failure) -> {
                if (failure == null) {
                    poll.reports.put(member, report);
                }
                poll.asked.remove(member);
            });
        }
    }

    private LimitVote voteOn(MachineCall call, Poll poll) {
        Map<String, Report> reports = new HashMap<>(poll.reports);
        reports.put(peers.self(), report(call));
        return new LimitVote(peers.self(), peers.voters(), peers.members(), reports);
    }

    private Report report(MachineCall call) {
        Set<String> unfinished = new HashSet<>(peers.unreached(call));
        if (traces.lastCalls().isSurelyUnfinished(call)) {
            unfinished.add(peers.self());
        }
        Vote vote = switch (Objects.requireNonNull(slowCalls.stageOf(call))) {
            case WITHHELD, KEPT -> Vote.NONE;
            case VOTED_KEEP -> Vote.KEEP;
            case VOTED_FAIL -> Vote.FAIL;
        };
        return new Report(standing(call), vote, unfinished);
    }

    /** A node is only as stuck as its most promising instance. */
    private Standing standing(MachineCall call) {
        if (feed.termAt(call.index()) != call.term()) {
            return Standing.WITHOUT_ENTRY;
        }
        List<Standing> ofInstances =
                watches.stream().flatMap(watch -> standing(watch, call)).toList();
        return ofInstances.contains(Standing.FINISHED)
                ? Standing.FINISHED
                : ofInstances.stream().min(Comparator.naturalOrder()).orElse(Standing.RUNNING);
    }

    /** Returns nothing for an instance that is out of service for another reason. */
    private static Stream<Standing> standing(StallWatch watch, MachineCall call) {
        Trouble trouble = watch.trouble();
        if (trouble != null && trouble.call().equals(call)) {
            return Stream.of(trouble.standing());
        }
        InstanceState state = watch.instance().state();
        boolean isOut = state == InstanceState.STOPPED || state == InstanceState.QUARANTINED;
        return isOut ? Stream.empty() : Stream.of(Standing.RUNNING);
    }

    private boolean hasWaited(MachineCall call) {
        return troubles().anyMatch(trouble -> trouble.call().equals(call) && trouble.hasWaited());
    }

    private boolean isSkipped(MachineCall call) {
        return skips.stored().isFinal(call.term(), call.position());
    }

    /** Whether the group has committed another entry in the call's place. */
    private boolean isOverwritten(MachineCall call) {
        return feed.committed().index() >= call.index() && hasOtherEntry(call);
    }

    private boolean hasOtherEntry(MachineCall call) {
        long term = feed.termAt(call.index());
        return term != call.term() && term != UncommittedTail.NO_TERM;
    }
}
