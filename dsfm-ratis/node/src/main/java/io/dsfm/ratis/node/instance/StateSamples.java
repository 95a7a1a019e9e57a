package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StateHistory;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An instance's recent state digests, and the requests for more.
 *
 * <p>A snapshot's last entry is known only once the state is captured, and by then other instances may be past it. So they
 * first {@link #watch}: for a moment, they take a digest after every entry.
 *
 * <p>Threading: any thread. Digests are taken on the instance's thread, outside the lock.
 */
public final class StateSamples {
    private static final int KEPT = 4_096;
    private static final int REQUESTS_MAX = 64;

    // A watch normally ends after one round trip. These bound its cost if the requester is slow or gone.
    private static final int WATCHED_ENTRIES_MAX = 1_024;
    private static final long WATCH_COST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** An instance that gets no entry for this long counts as idle. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** When an instance takes a requested digest although its digests are slow. */
    public enum IfSlow {
        NEVER,
        WHEN_IDLE,
        ALWAYS
    }

    private record Request(IfSlow ifSlow, long sinceNanos) {}

    private static final Request DONE = new Request(IfSlow.NEVER, 0);

    private final Map<StatePoint, Long> digests = new LinkedHashMap<>();

    /** By the index of the entry after which the digest is wanted. */
    private final NavigableMap<Long, Request> requests = new TreeMap<>();

    /** By requesting node: the first entry to watch. */
    private final Map<String, Long> watches = new HashMap<>();

    /** The periodic points since the last {@link #drainPeriodic}. */
    private final List<StatePoint> periodic = new ArrayList<>();

    private int watchedEntries;
    private long watchCostNanos;
    private volatile @Nullable StateHistory history;
    private volatile boolean isAsked;
    private volatile long reachedIndex;

    private CompletableFuture<StatePoint> next = new CompletableFuture<>();

    /** Takes a digest after each entry from {@code fromIndex} on, unless digests are slow. */
    public synchronized void watch(String node, long fromIndex) {
        watches.put(node, fromIndex);
        watchedEntries = 0;
        watchCostNanos = 0;
        isAsked = true;
    }

    /** Ends the watch of a node, unless it starts after {@code index}, and so belongs to a later snapshot. */
    public synchronized void unwatch(String node, long index) {
        watches.computeIfPresent(node, (key, fromIndex) -> fromIndex > index ? fromIndex : null);
    }

    /** Asks for a digest after the entry at {@code index}. Signal the instance afterwards. */
    public synchronized void request(long index, IfSlow ifSlow) {
        if (ifSlow == IfSlow.ALWAYS || !requests.containsKey(index)) {
            requests.put(index, new Request(ifSlow, System.nanoTime()));
        }
        if (requests.size() > REQUESTS_MAX) {
            requests.pollFirstEntry();
        }
        isAsked = true;
    }

    /** Takes the digest of the current state, if one is wanted. */
    void betweenEntries(Replica replica) {
        if (!replica.states.equals(history)) {
            history = replica.states;
            replica.states.listen(this::onTaken);
        }
        if (replica.lastIndex() < reachedIndex) {
            forgetAfter(replica.lastIndex());
        }
        reachedIndex = replica.lastIndex();
        if (!isAsked || !isWanted(StatePoint.of(replica, false), replica.isDigestSlow())) {
            return;
        }
        long startNanos = System.nanoTime();
        try {
            replica.states.take(false);
        } catch (ExecutionException e) {
            // The instance does not vote. The next periodic digest reports the fault.
        }
        charge(System.nanoTime() - startNanos);
    }

    private synchronized boolean isWanted(StatePoint point, boolean isSlow) {
        requests.headMap(point.index()).clear();
        if (isSlow || watchedEntries >= WATCHED_ENTRIES_MAX || watchCostNanos >= WATCH_COST_NANOS_MAX) {
            watches.clear();
        }
        isAsked = !requests.isEmpty() || !watches.isEmpty();
        Request request = requests.get(point.index());
        if (digests.containsKey(point) || request != null && isSlow && request.ifSlow == IfSlow.NEVER) {
            onDone();
            return false;
        }
        if (request == null || request.equals(DONE)) {
            return watches.values().stream().anyMatch(fromIndex -> fromIndex <= point.index());
        }
        return !isSlow || request.ifSlow == IfSlow.ALWAYS || System.nanoTime() - request.sinceNanos >= IDLE_NANOS;
    }

    /** No further digest of the current state will follow. The request stays, so that its repetition changes nothing. */
    private synchronized void onDone() {
        requests.computeIfPresent(reachedIndex, (index, request) -> DONE);
    }

    private synchronized void charge(long costNanos) {
        watchedEntries++;
        watchCostNanos += costNanos;
        onDone();
    }

    /** Completes with the point of the next digest. Call it on the instance's thread. */
    public CompletableFuture<StatePoint> nextDigest() {
        next = new CompletableFuture<>();
        return next;
    }

    private void onTaken(StatePoint point, long digest) {
        add(point, digest);
        next.complete(point);
    }

    private synchronized void add(StatePoint point, long digest) {
        digests.put(point, digest);
        if (digests.size() > KEPT) {
            digests.remove(digests.keySet().iterator().next());
        }
        if (point.isPeriodic() && periodic.size() < KEPT) {
            periodic.add(point);
        }
    }

    /** Forgets the digests of states that were rolled back or replaced. */
    synchronized void forgetAfter(long index) {
        digests.keySet().removeIf(point -> point.index() > index);
        periodic.removeIf(point -> point.index() > index);
        requests.values().removeIf(DONE::equals);
        history = null; // it would keep a replaced state in memory
    }

    /** Returns the points of the periodic digests since the last call. */
    public synchronized List<StatePoint> drainPeriodic() {
        List<StatePoint> drained = List.copyOf(periodic);
        periodic.clear();
        return drained;
    }

    /** Whether one of the recent states had this digest. */
    public synchronized boolean contains(long digest) {
        return digests.containsValue(digest);
    }

    public synchronized StateVote vote(StatePoint point) {
        Long digest = digests.get(point);
        if (digest != null) {
            return StateVote.of(digest);
        }
        boolean isRequested = !point.isPeriodic()
                && !requests.getOrDefault(point.index(), DONE).equals(DONE);
        return reachedIndex < point.index() || isRequested && reachedIndex == point.index()
                ? StateVote.PENDING
                : StateVote.MISSING;
    }

    /** Returns the digest at the halt for a tie of states in the entry at {@code index}, or 0. */
    public long atHalt(long index) {
        StateHistory known = history;
        return known == null ? 0 : known.atHalt(index);
    }
}
