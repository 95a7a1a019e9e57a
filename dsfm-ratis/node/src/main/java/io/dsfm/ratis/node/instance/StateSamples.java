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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An instance's recent state digests, and the requests for more.
 *
 * <p>Threading: any thread. Digests are taken on the instance's thread, outside the lock.
 */
public final class StateSamples {
    private static final int KEPT = 4_096;
    private static final int REQUESTS_MAX = 64;

    private enum Request {
        IF_QUICK,
        EVEN_IF_SLOW,
        DONE
    }

    private final Map<StatePoint, Long> digests = new LinkedHashMap<>();

    /** By the index of the entry after which the digest is wanted. */
    private final NavigableMap<Long, Request> requests = new TreeMap<>();

    /** By requesting node: a digest is wanted after the first entry from this index on. */
    private final Map<String, Long> watches = new HashMap<>();

    /** The periodic points since the last {@link #drainPeriodic}. */
    private final List<StatePoint> periodic = new ArrayList<>();

    private volatile @Nullable StateHistory history;

    /** No digest is wanted before this index. */
    private volatile long firstAskedIndex = Long.MAX_VALUE;

    private volatile long reachedIndex;
    private volatile BooleanSupplier isSlow = () -> false;

    private CompletableFuture<StatePoint> next = new CompletableFuture<>();

    /** Replaces the entry at which a node wants a digest, and returns whether the instance accepts it. Signal the instance afterwards. */
    public synchronized boolean tryWatch(String node, long index, boolean evenIfSlow) {
        if (!evenIfSlow && isSlow.getAsBoolean()) {
            return false;
        }
        watches.put(node, index);
        firstAskedIndex = Math.min(firstAskedIndex, index);
        return true;
    }

    public synchronized void cancel(String node) {
        watches.remove(node);
    }

    /** Asks for a digest after the entry at {@code index}. Signal the instance afterwards. */
    public synchronized void request(long index, boolean evenIfSlow) {
        if (requests.getOrDefault(index, Request.IF_QUICK) == Request.IF_QUICK || evenIfSlow && isSlow.getAsBoolean()) {
            requests.put(index, evenIfSlow ? Request.EVEN_IF_SLOW : Request.IF_QUICK);
        }
        if (requests.size() > REQUESTS_MAX) {
            requests.pollFirstEntry();
        }
        firstAskedIndex = Math.min(firstAskedIndex, index);
    }

    /** Takes the digest of the current state, if one is wanted. */
    void betweenEntries(Replica replica) {
        if (!replica.states.equals(history)) {
            history = replica.states;
            replica.states.listen(this::onTaken);
            isSlow = replica.slowDigests();
        }
        if (replica.lastIndex() < reachedIndex) {
            forgetAfter(replica.lastIndex());
        }
        reachedIndex = replica.lastIndex();
        if (reachedIndex < firstAskedIndex || !isWanted(StatePoint.of(replica, false))) {
            return;
        }

        try {
            replica.states.take(false);
        } catch (ExecutionException e) {
            // The instance does not vote. The next periodic digest reports the fault.
        }
        onDone();
    }

    private synchronized boolean isWanted(StatePoint point) {
        requests.headMap(point.index()).clear();
        if (watches.values().removeIf(index -> index <= point.index())) {
            requests.put(point.index(), Request.EVEN_IF_SLOW);
        }
        firstAskedIndex =
                watches.values().stream().reduce(requests.isEmpty() ? Long.MAX_VALUE : requests.firstKey(), Math::min);
        Request request = requests.getOrDefault(point.index(), Request.DONE);
        if (digests.containsKey(point) || request == Request.IF_QUICK && isSlow.getAsBoolean()) {
            onDone();
            return false;
        }
        return request != Request.DONE;
    }

    /** No further digest of the current state will follow. The request stays, so that its repetition changes nothing. */
    private synchronized void onDone() {
        requests.computeIfPresent(reachedIndex, (index, request) -> Request.DONE);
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
        requests.values().removeIf(Request.DONE::equals);
        history = null; // it would keep a replaced state in memory
    }

    /** The state is about to be replaced by an earlier one, but its digests stay valid. */
    void onRewinding() {
        reachedIndex = 0;
        history = null;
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
                && !requests.getOrDefault(point.index(), Request.DONE).equals(Request.DONE);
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
