package io.dsfm.ratis.node.instance.feed;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps log compaction from overtaking a background reader while it restores a large snapshot. A pin expires, so that a
 * reader that is stuck or too slow cannot fill the disk.
 *
 * <p>Threading: any thread; each pin is moved by one thread.
 */
public final class LogPins {

    private static final long PIN_NANOS_MAX = TimeUnit.MINUTES.toNanos(30);

    private final Set<Pin> pins = ConcurrentHashMap.newKeySet();
    private final LongSupplier nanoClock;

    public LogPins(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Holds back the purge of the entries that one reader has yet to execute. */
    public final class Pin implements AutoCloseable {

        private final long sinceNanos = nanoClock.getAsLong();
        private volatile long executedIndex;

        /** The reader no longer needs the entries through this index. */
        public void moveTo(long index) {
            executedIndex = index;
        }

        @Override
        public void close() {
            pins.remove(this);
        }
    }

    /** Pins the whole retained log. */
    public Pin pin() {
        Pin pin = new Pin();
        pins.add(pin);
        return pin;
    }

    /** Lowers the last index of a purge to what the pins allow. */
    public long purgeableThrough(long index) {
        long nowNanos = nanoClock.getAsLong();
        return pins.stream()
                .filter(pin -> nowNanos - pin.sinceNanos < PIN_NANOS_MAX)
                .mapToLong(pin -> pin.executedIndex)
                .reduce(index, Math::min);
    }
}
