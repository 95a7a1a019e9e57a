package io.dsfm.ratis.faults.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Decides when a run's bugs strike. They belong to the code, so they survive rebuilds and restarts.
 *
 * <p>Threading: any thread.
 */
final class Bugs {

    /** A recurring bug in {@code execute} strikes on one of this many inputs. */
    private static final int MARK_INTERVAL = 50;

    final Backlog backlog = new Backlog();
    final Pace pace = new Pace();
    final Leak leak = new Leak();

    private final Coverage coverage;
    private final List<Step> armed = new CopyOnWriteArrayList<>();
    private final Queue<Step> unmarked = new ConcurrentLinkedQueue<>();
    /** The steps that have struck, each with an instance. */
    private final Set<List<Object>> struck = ConcurrentHashMap.newKeySet();
    /** For each node: completes when the calls that it has begun must return. */
    private final Map<String, CompletableFuture<Void>> ends = new ConcurrentHashMap<>();

    private volatile boolean marksInputs = true;

    Bugs(Coverage coverage) {
        this.coverage = coverage;
    }

    void arm(Step step) {
        armed.add(step);
        if (step.bug().needsMark()) {
            unmarked.add(step);
        }
    }

    /** Returns the mark of a new input. */
    int markOf(long number) {
        backlog.onSubmitted(number);
        if (!marksInputs) {
            return 0;
        }
        Step first = unmarked.poll();
        if (first != null) {
            return first.number();
        }
        return armed.stream()
                .filter(step ->
                        step.bug().recurs() && step.bug().needsMark() && number % MARK_INTERVAL == step.number())
                .mapToInt(Step::number)
                .findAny()
                .orElse(0);
    }

    /** The clients avoid the inputs that trigger a bug from now on. Those in the log still do. */
    void stopMarking() {
        marksInputs = false;
    }

    void fix(Predicate<Bug> isFixed) {
        armed.removeIf(step -> isFixed.test(step.bug()));
    }

    void onStart(String node) {
        ends.put(node, new CompletableFuture<>());
        leak.onStart(node);
    }

    void endCalls(String node) {
        ends.getOrDefault(node, new CompletableFuture<>()).complete(null);
    }

    OfInstance of(String node, String variant) {
        return new OfInstance(node, variant, ends.get(node));
    }

    /** The bugs of one instance, in one run of its node. */
    final class OfInstance {
        private final String node;
        private final String variant;
        final CompletableFuture<Void> end;

        private OfInstance(String node, String variant, CompletableFuture<Void> end) {
            this.node = node;
            this.variant = variant;
            this.end = end;
        }

        /** Returns the bugs that strike in a call. */
        List<Bug> strike(String method, int mark) {
            List<Bug> striking = new ArrayList<>();
            for (Step step : armed) {
                Bug bug = step.bug();
                if (bug.method().equals(method) && bug.affects(node, variant) && isDue(step, mark)) {
                    coverage.onEffect(step);
                    striking.add(bug);
                }
            }
            return striking;
        }

        private boolean isDue(Step step, int mark) {
            if (step.bug().needsMark()) {
                return mark == step.number();
            }
            return step.bug().recurs() || struck.add(List.of(step, node, variant));
        }

        /** Differs between variants, so that two bugs never confirm each other. */
        int error() {
            return Layout.VARIANTS.indexOf(variant) + 1;
        }

        /** Returns how long the call must take. */
        Duration onExecuting(Call call) {
            backlog.onExecuting(node + "/" + variant, call.number());
            leak.onExecuting(node);
            return pace.of(call, node);
        }

        Duration snapshotTime() {
            return pace.snapshot;
        }

        boolean isOnSlowMachine() {
            return pace.isSlow(node);
        }
    }
}
