package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.stored.results.ResultStore;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions that have caught up. Each new result is read once, and offered only to those that it concerns.
 * Anything unusual, such as a gap or a lack of credit, is left to the subscription's own reading of the store.
 *
 * <p>Threading: the stream thread.
 *
 * <p>Invariants: every member has been offered all its results through {@code routed}. Its own position may be behind
 * that, and is brought up to date before it is reported, or before the member is released.
 */
final class LiveSubscriptions {

    /** A turn ends after this much work. A result and an offer count 1 each, and more if the result is large. */
    private static final int WORK_PER_TURN = 1 << 18;

    private static final int BYTES_PER_WORK = 256;
    /** A round of progress notices is sent in slices, so that it does not delay results. */
    private static final int NOTICES_PER_SLICE = 256;

    private static final long SLICE_NANOS = 10_000_000L;

    private final ResultStore store;
    private final Consumer<Subscription> onReleased;
    private final Set<Subscription> members = new LinkedHashSet<>();
    private final FilterIndex index = new FilterIndex();
    /** The members that were offered a result in this turn. */
    private final Set<Subscription> offered = new LinkedHashSet<>();

    private final ProgressSchedule schedule = new ProgressSchedule();
    /** Those that the current round has not reached yet. They may have left meanwhile. */
    private final Queue<Subscription> unnoticed = new ArrayDeque<>();

    private long slicedNanos;
    private long routed;
    /** The record at {@code routed}; null if every member's own position is beyond it. */
    private byte @Nullable [] routedRecord;

    private long work;

    /** Creates an empty set; {@code onReleased} gets each member that has to read the store by itself again. */
    LiveSubscriptions(ResultStore store, Consumer<Subscription> onReleased) {
        this.store = store;
        this.onReleased = onReleased;
    }

    /** Adds a subscription if it has caught up. */
    boolean tryAdd(Subscription subscription, long nowNanos) {
        if (members.isEmpty()) {
            routed = store.last();
            routedRecord = null;
        }
        if (!subscription.isChecked() || !subscription.hasPassed(routed)) {
            return false;
        }
        subscription.onCaughtUp(nowNanos);
        members.add(subscription);
        index.add(subscription);
        return true;
    }

    void remove(Subscription subscription) {
        if (members.remove(subscription)) {
            index.remove(subscription);
        }
    }

    /** Releases all members, with exact positions. */
    void releaseAll() {
        List.copyOf(members).forEach(this::release);
    }

    private void release(Subscription member) {
        updatePosition(member);
        remove(member);
        onReleased.accept(member);
    }

    private void updatePosition(Subscription member) {
        if (routedRecord != null) {
            member.skipThrough(routedRecord);
        }
    }

    /** Sends new results, up to a limit per call, and the progress notices that are due. Returns whether more results wait. */
    boolean serve(long nowNanos) {
        if (members.isEmpty()) {
            unnoticed.clear();
            return false;
        }
        if (routed != store.last() && !tryRoute(nowNanos)) {
            releaseAll();
            return true;
        }
        sendNotices(nowNanos);
        return routed < store.last();
    }

    /** Returns false if the store does not continue after {@code routed}. */
    private boolean tryRoute(long nowNanos) {
        long before = routed;
        work = 0;
        boolean isRead = store.read(routed + 1, record -> {
            route(record, nowNanos);
            return work < WORK_PER_TURN;
        });
        for (Subscription member : offered) {
            report(member, nowNanos);
        }
        offered.clear();
        schedule.onResults(routed - before, nowNanos);
        return isRead;
    }

    private void route(byte[] record, long nowNanos) {
        long workEach = 1L + record.length / BYTES_PER_WORK;
        work += workEach;
        for (Subscription member : index.find(record)) {
            if (member.hasPassed(routed + 1) || !members.contains(member)) {
                continue;
            }
            work += workEach;
            switch (member.offer(record, nowNanos)) {
                case TAKEN -> offered.add(member);
                case NO_CREDIT -> {
                    report(member, nowNanos);
                    release(member);
                }
                case UNWANTED -> {}
            }
        }
        routed++;
        routedRecord = record;
    }

    private void report(Subscription subscription, long nowNanos) {
        if (members.contains(subscription)) {
            updatePosition(subscription);
            subscription.flush(nowNanos);
        }
    }

    private void sendNotices(long nowNanos) {
        // Until the store has dropped a result, its size says nothing about its capacity.
        long retained = store.oldest() > 1 ? store.last() - store.oldest() + 1 : Long.MAX_VALUE;
        if (unnoticed.isEmpty()) {
            if (!schedule.tryStartRound(members.size(), retained, nowNanos)) {
                return;
            }
            unnoticed.addAll(members);
        } else if (nowNanos - slicedNanos < SLICE_NANOS) {
            return;
        }
        slicedNanos = nowNanos;
        for (int i = 0; i < NOTICES_PER_SLICE && !unnoticed.isEmpty(); i++) {
            report(unnoticed.remove(), nowNanos);
        }
    }
}
