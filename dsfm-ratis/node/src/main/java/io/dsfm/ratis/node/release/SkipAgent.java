package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.SkipKind;
import io.dsfm.ratis.core.Skips;
import io.dsfm.ratis.core.Skips.Skip;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkipStep;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.directory.SlowCallStore;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the node's {@link Skips}: for a step of {@code dsfm skip}, after a vote of the {@link LimitAgent}, and to follow
 * other nodes. The rest follows from those. The {@link Arbitration} accepts no outcome for a held or skipped input, and the
 * {@link io.dsfm.ratis.node.instance.StallWatch} frees the instances that are stuck on a skipped one.
 *
 * <p>Threading: any thread; nothing blocks. Each change runs on a thread of its own, one at a time.
 */
public final class SkipAgent {

    private static final Logger LOG = LoggerFactory.getLogger(SkipAgent.class);
    /** A status lists only the latest skips. */
    private static final int LISTED_MAX = 100;

    private final Execution execution;
    private final EntryFeed feed;
    private final Path group;
    private final ResultTraces traces;
    private final SlowCallStore slowCalls;
    private final Executor executor;
    /** Guards changes to the feed's skips. Unlike this object's monitor, it is never held during an fsync. */
    private final Object effectLock = new Object();

    private volatile Skips stored;
    private boolean isClosed;

    /**
     * Puts the stored skips into effect.
     *
     * @param group the directory of the {@link SkipFile}
     */
    public SkipAgent(Execution execution, Path group, Skips stored, ResultTraces traces, SlowCallStore slowCalls) {
        this.execution = execution;
        this.feed = execution.feed();
        this.group = group;
        this.stored = stored;
        this.traces = traces;
        this.slowCalls = slowCalls;
        ThreadFactory threads = Daemons.named("skip");
        this.executor = task -> threads.newThread(task).start();
        feed.skips(stored);
    }

    public List<SkippedInput> status() {
        List<Skip> all = stored.all();
        return all.subList(Math.max(0, all.size() - LISTED_MAX), all.size()).stream()
                .map(skip -> SkippedInput.newBuilder()
                        .setTerm(skip.term())
                        .setIndex(skip.index())
                        .setPosition(skip.position())
                        .setSequence(skip.sequence())
                        .setSkipped(skip.isFinal())
                        .build())
                .toList();
    }

    public Skips stored() {
        return stored;
    }

    /** Carries out one step, and returns why the input must not be skipped, or an empty string. */
    public CompletableFuture<String> onRequest(SkipRequest request) {
        return CompletableFuture.supplyAsync(() -> handle(request), executor);
    }

    /**
     * Takes over the final skips of another node. They take effect before they are stored, because a node that was away
     * gets the skipped entries right behind this notice, and might finish a call that the others could not.
     */
    public CompletableFuture<Void> adopt(Skips others) {
        if (others.all().stream().allMatch(skip -> stored.isFinal(skip.term(), skip.position()))) {
            return CompletableFuture.completedFuture(null);
        }
        synchronized (effectLock) {
            feed.skips(feed.skips().withFinalOf(others));
        }
        return CompletableFuture.runAsync(() -> others.all().forEach(this::skip), executor);
    }

    /** Keeps the adopted skips that have yet to be stored. */
    private void putIntoEffect(Skips own) {
        synchronized (effectLock) {
            feed.skips(own.withFinalOf(feed.skips()));
        }
    }

    private synchronized String handle(SkipRequest request) {
        SkippedInput input = request.getInput();
        if (input.getTerm() <= 0 || input.getIndex() <= 0 || input.getPosition() <= 0 || input.getSequence() <= 0) {
            throw new RefusedException(
                    RefusalReason.INVALID, "a skip needs a term, index, position and sequence from 1");
        }
        Skip held = new Skip(input.getTerm(), input.getIndex(), input.getPosition(), input.getSequence(), null);
        if (stored.isFinal(held.term(), held.position())) {
            return "";
        }
        switch (request.getStep()) {
            case CHECK_INPUT -> {
                return objection(held);
            }
            case HOLD_INPUT -> {
                return hold(held);
            }
            case CANCEL_HOLD -> store(stored.withoutHold(held));
            case SKIP_INPUT, SKIP_INPUT_WITH_KEY -> {
                if (!stored.all().contains(held)) {
                    throw new RefusedException(RefusalReason.FAILED, "this node does not hold the input");
                }
                skip(held.as(request.getStep() == SkipStep.SKIP_INPUT ? SkipKind.SKIP : SkipKind.SKIP_WITH_KEY));
            }
            default ->
                throw new RefusedException(
                        RefusalReason.INVALID, "unknown step: step=" + request.getStepValue() + ", accepted: 1 to 5");
        }
        return "";
    }

    private String hold(Skip held) {
        putIntoEffect(stored.with(held)); // first, so that no outcome is accepted after the check
        try {
            String objection = objection(held);
            if (objection.isEmpty()) {
                store(stored.with(held));
            }
            return objection;
        } finally {
            putIntoEffect(stored);
        }
    }

    /** Records the group's decision to fail a call. */
    void fail(MachineCall call) {
        skip(new Skip(call.term(), call.index(), call.position(), call.sequence(), SkipKind.FAIL));
    }

    /** Votes to fail a call, unless an operator is skipping it. The two would give it different outcomes. */
    synchronized void voteToFail(MachineCall call) {
        if (stored.find(call.term(), call.position()) == null) {
            slowCalls.advance(call, SlowCallStore.Stage.VOTED_FAIL);
        }
    }

    private synchronized void skip(Skip skip) {
        if (!stored.isFinal(skip.term(), skip.position())) {
            store(stored.with(skip));
            LOG.warn(
                    "{}: sequence={}, term={}, index={}, position={}",
                    skip.kind() == SkipKind.FAIL
                            ? "the group has failed a call that exceeded a limit"
                            : "an operator has skipped an input",
                    skip.sequence(),
                    skip.term(),
                    skip.index(),
                    skip.position());
        }
    }

    private void store(Skips next) {
        if (isClosed) {
            throw new RefusedException(RefusalReason.FAILED, "this node is shutting down");
        }
        try {
            SkipFile.write(group, next);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot store the skipped inputs: " + e, e);
        }
        stored = next;
        putIntoEffect(next);
    }

    private String objection(Skip input) {
        if (!feed.isOpen() || execution.isLoading()) {
            throw new RefusedException(RefusalReason.BUSY, "this node is restoring its state");
        }
        if (execution.release().highestPosition().join() >= input.position()) {
            return "it has executed the input";
        }
        String trace = traces.find(callOf(input));
        if (!trace.isEmpty()) {
            return trace;
        }
        if (slowCalls.hasVotedToFail(input.term(), input.position())) {
            return "it has voted to fail the input, so the group needs no operator";
        }
        // An instance that is replaying may have finished the input, and released its result, before a crash.
        boolean isHeld = stored.find(input.term(), input.position()) != null;
        if (!isHeld && feed.termAt(input.index()) == input.term() && hasRunningInstance()) {
            throw new RefusedException(
                    RefusalReason.BUSY,
                    "an instance may still finish the input; repeat the command when 'dsfm status' shows it as stuck");
        }
        return "";
    }

    private boolean hasRunningInstance() {
        return execution.instances().stream()
                .anyMatch(each -> each.isTrusted() && each.faults().current() == null);
    }

    private static MachineCall callOf(Skip input) {
        return new MachineCall(MachineCall.Kind.INPUT, input.term(), input.index(), input.position(), input.sequence());
    }

    /** Keeps the data directory from changing afterwards. */
    public synchronized void close() {
        isClosed = true;
    }
}
