package io.dsfm.ratis.client;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client id that a builder chose, and that only one client may take.
 *
 * <p>{@link ClientOptions} cannot hold it, because another component would break record patterns. A weak map links the two
 * instead. It compares by identity, because equal options may have been given the same id explicitly.
 *
 * <p>Threading: thread-safe.
 */
final class RandomId {

    private static final Map<Key, RandomId> OF_OPTIONS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<ClientOptions> COLLECTED = new ReferenceQueue<>();

    final long value = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final AtomicBoolean isTaken = new AtomicBoolean();

    /** Returns the random id of these options, or null if their id is fixed. */
    static @Nullable RandomId of(ClientOptions options) {
        return OF_OPTIONS.get(new Key(options, null));
    }

    /** Links new options to their random id, if they have one, and returns them. */
    static ClientOptions link(ClientOptions options, @Nullable RandomId id) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            OF_OPTIONS.remove((Key) gone);
        }
        if (id != null) {
            OF_OPTIONS.put(new Key(options, COLLECTED), id);
        }
        return options;
    }

    boolean tryTake() {
        return isTaken.compareAndSet(false, true);
    }

    private static final class Key extends WeakReference<ClientOptions> {

        private final int hash;

        Key(ClientOptions options, @Nullable ReferenceQueue<ClientOptions> queue) {
            super(options, queue);
            hash = System.identityHashCode(options);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            ClientOptions options = get();
            return this == other || (options != null && other instanceof Key key && key.refersTo(options));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
