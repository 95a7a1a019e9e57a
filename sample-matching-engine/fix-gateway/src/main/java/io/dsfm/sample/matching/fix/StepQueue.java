package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.Grant;
import io.dsfm.sample.matching.orderentry.Outcome;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.sample.matching.orderentry.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One trader's steps on their way to the group. Several are in flight at once. The group executes a step only after the one
 * before it, so when one is refused, this queue sends it and all later ones again.
 *
 * <p>Threading: the loop's thread.
 */
final class StepQueue {

    private static final Logger LOG = LoggerFactory.getLogger(StepQueue.class);

    /** Keeps one trader from filling the window of the client that all share. */
    private static final int MAX_IN_FLIGHT = 64;

    private static final class Item {
        Step step;
        /** It then keeps its number until the group has answered it. */
        boolean mayBeExecuted;
        /** Gets an outcome that is done or not permitted. */
        final Consumer<Outcome> onEnd;

        Item(Step step, Consumer<Outcome> onEnd) {
            this.step = step;
            this.onEnd = onEnd;
        }
    }

    private record Sent(Item item, CompletableFuture<Outcome> outcome) {}

    private final GroupLink link;
    private final Grant grant;
    private final String caller;
    private final Loop loop;
    private final Deque<Item> waiting = new ArrayDeque<>();
    private final Deque<Sent> inFlight = new ArrayDeque<>();

    /** The number of the oldest unanswered step. The Attach had 0. */
    private long firstNumber = 1;
    /** Whether the last outcome was a refusal. Only one step is then in flight, until one succeeds. */
    private boolean isRefused;

    private boolean isPaused;

    StepQueue(GroupLink link, Grant grant, String caller, Loop loop) {
        this.link = link;
        this.grant = grant;
        this.caller = caller;
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    void add(Step step, Consumer<Outcome> onEnd) {
        waiting.add(new Item(step, onEnd));
        advance();
    }

    /** Has the group reject the orders and replaces that it has not got yet. */
    void withdraw() {
        Stream.concat(inFlight.stream().map(Sent::item), waiting.stream()).forEach(item -> {
            if (item.step instanceof Step.Execute step) {
                item.step = new Step.Execute(step.request(), step.resetMillis(), step.sequence(), true);
            }
        });
    }

    /** Tries again after a refusal. */
    void resume() {
        isPaused = false;
        advance();
    }

    private void advance() {
        while (!inFlight.isEmpty() && inFlight.element().outcome().isDone()) {
            settle(inFlight.remove());
        }
        while (!isPaused && !waiting.isEmpty() && inFlight.size() < (isRefused ? 1 : MAX_IN_FLIGHT)) {
            Item item = waiting.remove();
            var input = new EntryInput.ForTrader(grant, firstNumber + inFlight.size(), item.step);
            CompletableFuture<Outcome> outcome = link.submit(caller, input);
            inFlight.add(new Sent(item, outcome));
            var unused = outcome.whenComplete((value, failure) -> loop.execute(this::advance));
        }
    }

    private void settle(Sent sent) {
        Outcome outcome = sent.outcome().join();
        if (!outcome.isDone() && !isRefused && !link.isLost()) {
            LOG.warn("the group refuses a trader's inputs: caller={}, status={}", caller, outcome.status());
        }
        isRefused = !outcome.isDone();
        Item item = sent.item();
        item.mayBeExecuted |= outcome.status() == Status.UNKNOWN;
        while (isRefused && !inFlight.isEmpty()) {
            Item later = inFlight.removeLast().item();
            later.mayBeExecuted |= item.mayBeExecuted;
            waiting.addFirst(later);
        }
        if (outcome.isDone()) {
            firstNumber++;
            item.onEnd.accept(outcome);
        } else if (outcome.status() == Status.NOT_PERMITTED && !item.mayBeExecuted) {
            item.onEnd.accept(outcome);
        } else if (outcome.status() == Status.MALFORMED) {
            throw new IllegalStateException("the group cannot read a step: " + item.step);
        } else {
            waiting.addFirst(item);
            isPaused = true;
        }
    }
}
