package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.ResultViews;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.internal.EventCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the subscriptions that a result may concern, at a cost that does not depend on the others.
 *
 * <p>Threading: the stream thread.
 *
 * <p>Invariants: it finds every subscription whose view passes the result. It finds no others, except for delegates, whose callers
 * are patterns, and for filters with more than {@link #KEYS_MAX} combinations.
 */
final class FilterIndex {

    /** A larger filter is indexed without its event types, which bounds the index's memory. */
    private static final int KEYS_MAX = 256;

    private static final int ANY_TYPE = Integer.MIN_VALUE;

    /** The scope is a sender's client id, a {@link Recipient} or a {@link Scope}. */
    private record Key(Object scope, int type) {}

    private enum Scope {
        /** Complete results, whoever has sent the input. */
        ANY_SENDER,
        /** The events for everybody. */
        EVERYBODY,
        /** The events that name a recipient. */
        ANY_RECIPIENT
    }

    private final Map<Key, List<Subscription>> subscriptions = new HashMap<>();

    void add(Subscription subscription) {
        for (Key key : keysOf(subscription.view())) {
            subscriptions.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(subscription);
        }
    }

    void remove(Subscription subscription) {
        for (Key key : keysOf(subscription.view())) {
            subscriptions.computeIfPresent(key, (present, listed) -> {
                listed.remove(subscription);
                return listed.isEmpty() ? null : listed;
            });
        }
    }

    private static List<Key> keysOf(StreamView view) {
        Collection<?> scopes = scopesOf(view);
        Set<Integer> types = view.filter().eventTypes();
        boolean isByType = !types.isEmpty() && scopes.size() * types.size() <= KEYS_MAX;
        List<Key> keys = new ArrayList<>();
        for (Object scope : scopes) {
            for (int type : isByType ? types : Set.of(ANY_TYPE)) {
                keys.add(new Key(scope, type));
            }
        }
        return keys;
    }

    private static Collection<?> scopesOf(StreamView view) {
        Recipient recipient = view.filter().recipient();
        if (recipient != null) {
            return List.of(Scope.EVERYBODY, view.actsFor() == null ? recipient : Scope.ANY_RECIPIENT);
        }
        Set<Long> clients = view.filter().clients();
        return clients.isEmpty() ? List.of(Scope.ANY_SENDER) : clients;
    }

    /** Returns the subscriptions for a valid record. One may be listed for each of its events. */
    List<Subscription> find(byte[] record) {
        List<Subscription> found = new ArrayList<>();
        Long sender = ResultCodec.clientId(record);
        collect(Scope.ANY_SENDER, ANY_TYPE, found);
        collect(sender, ANY_TYPE, found);
        ResultViews.forEachEvent(record, (body, tag) -> collectForEvent(sender, tag, body, found));
        return found;
    }

    private void collectForEvent(Long sender, int tag, ByteBuffer body, List<Subscription> found) {
        int type = EventCodec.type(tag);
        collect(Scope.ANY_SENDER, type, found);
        collect(sender, type, found);
        if (EventCodec.isForEverybody(tag)) {
            collectForAudience(Scope.EVERYBODY, type, found);
        }
        List<Recipient> recipients = EventCodec.recipientsOf(tag, body);
        if (!recipients.isEmpty()) {
            collectForAudience(Scope.ANY_RECIPIENT, type, found);
        }
        for (Recipient recipient : recipients) {
            collectForAudience(recipient, type, found);
        }
    }

    private void collectForAudience(Object scope, int type, List<Subscription> found) {
        collect(scope, type, found);
        collect(scope, ANY_TYPE, found);
    }

    private void collect(Object scope, int type, List<Subscription> found) {
        List<Subscription> listed = subscriptions.get(new Key(scope, type));
        if (listed != null) {
            found.addAll(listed);
        }
    }
}
