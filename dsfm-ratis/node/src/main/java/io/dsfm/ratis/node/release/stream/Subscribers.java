package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.network.access.FairShare;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.stored.results.ResultStore;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All subscriptions of a node.
 *
 * <pre>
 * reading -> live      it has caught up, and its previous chain digest is checked
 * live    -> reading   it has no credit for a result, or the store has a gap, is truncated or stalls
 * </pre>
 *
 * A reading subscription scans the store by itself, and costs something in every turn. A {@linkplain LiveSubscriptions live} one
 * does not. Owners share both the places and the reads of the store fairly.
 *
 * <p>Threading: the stream thread, except for {@link #redirectAll}.
 */
final class Subscribers {

    /** Recipients and other subscribers each have this limit, so that recipients cannot lock out an exporter. */
    static final int SUBSCRIPTIONS_MAX = 1_024;

    /** So many reads of the store does one owner get in a turn, however many subscriptions it has. */
    private static final int READS_PER_OWNER = 8;

    private record Key(StreamSink sink, long id) {}

    private final ResultStore store;
    private final Map<Key, Subscription> all = new ConcurrentHashMap<>();
    /** By owner, the least recently served first. No set is empty. */
    private final Map<String, Set<Subscription>> reading = new LinkedHashMap<>();

    private final LiveSubscriptions live;
    /** Whether another thread has ended subscriptions that have not been removed yet. */
    private volatile boolean hasRedirected;

    Subscribers(ResultStore store) {
        this.store = store;
        this.live = new LiveSubscriptions(store, this::startReading);
    }

    int count() {
        return all.size();
    }

    /** Whether there is room for a subscription. It may end one of an owner that has more than its share. */
    boolean tryMakeRoom(Subscription wanted) {
        List<Subscription> rivals = all.values().stream()
                .filter(each -> each.isOfRecipient() == wanted.isOfRecipient())
                .toList();
        if (rivals.size() < SUBSCRIPTIONS_MAX) {
            return true;
        }
        Subscription displaced = FairShare.displacedBy(wanted.owner(), rivals, Subscription::owner);
        if (displaced == null) {
            return false;
        }
        displaced.redirect(store.oldest(), FairShare.DISPLACED);
        remove(displaced);
        return true;
    }

    void add(Subscription subscription) {
        unsubscribe(subscription.sink(), subscription.id()); // a redirect may have freed the id
        all.put(new Key(subscription.sink(), subscription.id()), subscription);
        startReading(subscription);
    }

    void credit(StreamSink sink, long id, long bytes, long maxBytes) {
        Subscription subscription = all.get(new Key(sink, id));
        if (subscription != null) {
            subscription.credit(bytes, maxBytes);
        }
    }

    void unsubscribe(StreamSink sink, long id) {
        Subscription subscription = all.get(new Key(sink, id));
        if (subscription != null) {
            remove(subscription);
        }
    }

    void unsubscribe(StreamSink sink) {
        removeIf(each -> each.sink().equals(sink));
    }

    /** Ends the subscriptions that have passed this sequence, or all for {@link Long#MIN_VALUE}. */
    void endFrom(long sequence, StreamEndReason reason, String detail) {
        live.releaseAll();
        for (Subscription subscription : all.values()) {
            if (subscription.hasPassed(sequence)) {
                subscription.end(reason, store, detail);
                remove(subscription);
            }
        }
    }

    /** Sends all subscribers to another node. Any thread. */
    void redirectAll(long oldestSequence, String detail) {
        all.values().forEach(subscription -> subscription.redirect(oldestSequence, detail));
        hasRedirected = true;
    }

    /**
     * Runs one turn, and returns whether more may be ready to send.
     *
     * @param stall why no further results arrive, or null
     * @param afterRead runs after each read of the store. It may change the store and end subscriptions
     */
    boolean serve(long nowNanos, @Nullable String stall, Runnable afterRead) {
        if (hasRedirected) {
            hasRedirected = false;
            removeIf(Subscription::isEnded);
        }
        if (stall != null) {
            live.releaseAll();
        }
        boolean isBusy = live.serve(nowNanos);
        afterRead.run();
        for (Set<Subscription> ofOwner : List.copyOf(reading.values())) {
            isBusy |= serveOwner(List.copyOf(ofOwner), nowNanos, stall, afterRead);
        }
        return isBusy;
    }

    private boolean serveOwner(List<Subscription> ofOwner, long nowNanos, @Nullable String stall, Runnable afterRead) {
        int reads = 0;
        for (Subscription subscription : ofOwner) {
            if (reads == READS_PER_OWNER) {
                break;
            }
            long before = subscription.next();
            serveReading(subscription, nowNanos, stall);
            if (subscription.next() != before) {
                reads++;
                afterRead.run();
            }
        }
        return reads > 0;
    }

    private void serveReading(Subscription subscription, long nowNanos, @Nullable String stall) {
        subscription.serve(store, nowNanos);
        if (stall != null) {
            subscription.redirectIfAtEnd(store, stall, nowNanos);
        }
        if (subscription.isEnded()) {
            remove(subscription);
            return;
        }
        stopReading(subscription);
        if (stall != null || !live.tryAdd(subscription, nowNanos)) {
            startReading(subscription); // behind its owner's others
        }
    }

    private void startReading(Subscription subscription) {
        reading.computeIfAbsent(subscription.owner(), owner -> new LinkedHashSet<>())
                .add(subscription);
    }

    private void stopReading(Subscription subscription) {
        reading.computeIfPresent(subscription.owner(), (owner, ofOwner) -> {
            ofOwner.remove(subscription);
            return ofOwner.isEmpty() ? null : ofOwner;
        });
    }

    private void removeIf(Predicate<Subscription> isRemoved) {
        all.values().stream().filter(isRemoved).forEach(this::remove);
    }

    private void remove(Subscription subscription) {
        all.remove(new Key(subscription.sink(), subscription.id()));
        stopReading(subscription);
        live.remove(subscription);
    }
}
