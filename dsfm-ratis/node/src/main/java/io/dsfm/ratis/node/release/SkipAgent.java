package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Skips;
import io.dsfm.ratis.core.Skips.Skip;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.gateway.RefusedException;
import io.dsfm.ratis.node.log.EntryFeed;
import io.dsfm.ratis.node.log.SkipFile;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in {@code dsfm skip}: it checks that the input has no result, and changes the node's {@link Skips}.
 * The rest follows from those. The {@link Arbitration} accepts no outcome for a held or skipped input, and the
 * {@link io.dsfm.ratis.node.instance.StallWatch} restarts the instances that are stuck on a skipped one.
 *
 * <p>Threading: any thread; nothing blocks. Each change runs on a thread of its own, one at a time.
 */
public final class SkipAgent {

    private static final Logger LOG = LoggerFactory.getLogger(SkipAgent.class);

    private final Execution execution;
    private final EntryFeed feed;
    private final Path group;
    private final LongSupplier snapshotIndex;
    private final Supplier<Watermark> watermark;
    private final Executor executor;

    private volatile Skips stored;
    private boolean isClosed;

    /**
     * Puts the stored skips into effect.
     *
     * @param group the directory of the {@link SkipFile}
     * @param watermark the last released result that this node knows of
     */
    public SkipAgent(
            Execution execution, Path group, Skips stored, LongSupplier snapshotIndex, Supplier<Watermark> watermark) {
        this.execution = execution;
        this.feed = execution.feed();
        this.group = group;
        this.stored = stored;
        this.snapshotIndex = snapshotIndex;
        this.watermark = watermark;
        ThreadFactory threads = Daemons.named("skip");
        this.executor = task -> threads.newThread(task).start();
        feed.skips(stored);
    }

    public List<SkippedInput> status() {
        return stored.all().stream()
                .map(skip -> SkippedInput.newBuilder()
                        .setTerm(skip.term())
                        .setIndex(skip.index())
                        .setPosition(skip.position())
                        .setSequence(skip.sequence())
                        .setSkipped(skip.isFinal())
                        .build())
                .toList();
    }

    public List<Skip> finalSkips() {
        return stored.all().stream().filter(Skip::isFinal).toList();
    }

    /** Carries out one step, and returns why the input must not be skipped, or an empty string. */
    public CompletableFuture<String> onRequest(SkipRequest request) {
        return CompletableFuture.supplyAsync(() -> handle(request), executor);
    }

    /** Takes over the final skips of another node. */
    public CompletableFuture<Void> adopt(Skips others) {
        return stored.all().containsAll(others.all())
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> others.all().forEach(this::skip), executor);
    }

    private synchronized String handle(SkipRequest request) {
        SkippedInput input = request.getInput();
        if (input.getTerm() <= 0 || input.getIndex() <= 0 || input.getPosition() <= 0 || input.getSequence() <= 0) {
            throw new RefusedException(
                    RefusalReason.INVALID, "a skip needs a term, index, position and sequence from 1");
        }
        Skip held = new Skip(input.getTerm(), input.getIndex(), input.getPosition(), input.getSequence(), false);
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
            case SKIP_INPUT -> {
                if (!stored.all().contains(held)) {
                    throw new RefusedException(RefusalReason.FAILED, "this node does not hold the input");
                }
                skip(new Skip(held.term(), held.index(), held.position(), held.sequence(), true));
            }
            default ->
                throw new RefusedException(
                        RefusalReason.INVALID, "unknown step: step=" + request.getStepValue() + ", accepted: 1 to 4");
        }
        return "";
    }

    private String hold(Skip held) {
        feed.skips(stored.with(held)); // first, so that no outcome is accepted after the check
        try {
            String objection = objection(held);
            if (objection.isEmpty()) {
                store(stored.with(held));
            }
            return objection;
        } finally {
            feed.skips(stored);
        }
    }

    private synchronized void skip(Skip skip) {
        if (!stored.isFinal(skip.term(), skip.position())) {
            store(stored.with(skip));
            LOG.warn(
                    "an operator has skipped an input: sequence={}, term={}, index={}, position={}",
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
        feed.skips(next);
    }

    /** Looks for any trace of a result, also from before a restart and from other nodes. */
    private String objection(Skip input) {
        if (!feed.isOpen() || execution.isLoading()) {
            throw new RefusedException(RefusalReason.BUSY, "this node is restoring its state");
        }
        if (execution.release().highestPosition().join() >= input.position()) {
            return "it has executed the input";
        }
        Watermark released = watermark.get();
        if (snapshotIndex.getAsLong() >= input.index()
                || execution.stream().newest() >= input.sequence()
                || released.index() >= input.index() && released.sequence() >= input.sequence()) {
            return "it knows that a result with this sequence was released";
        }
        if (hasCheckpoint(input)) {
            return "its log records that a result with this sequence was released";
        }
        // An instance that is replaying may have finished the input, and released its result, before a crash.
        if (stored.find(input.term(), input.position()) == null
                && feed.termAt(input.index()) == input.term()
                && execution.instances().stream()
                        .anyMatch(each -> each.isTrusted() && each.faults().current() == null)) {
            throw new RefusedException(
                    RefusalReason.BUSY,
                    "an instance may still finish the input; repeat the command when 'dsfm status' shows it as stuck");
        }
        return "";
    }

    private boolean hasCheckpoint(Skip input) {
        Predicate<Input> isCheckpoint =
                later -> later instanceof Input.Checkpoint checkpoint && checkpoint.sequence() >= input.sequence();
        long through = feed.lastIndex();
        try {
            InputBatch batch = feed.read(input.index(), through);
            while (batch != null && batch.inputs().stream().noneMatch(isCheckpoint)) {
                batch = feed.read(batch.index(), through);
            }
            return batch != null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log: " + e.getMessage(), e);
        }
    }

    /** Keeps the data directory from changing afterwards. */
    public synchronized void close() {
        isClosed = true;
    }
}
