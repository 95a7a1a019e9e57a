package io.dsfm.ratis.core.base.key;

import java.util.HashMap;
import java.util.Map;

/**
 * The addresses from which local snapshots need the records of a {@link KeyTable}. They share its storage, so those
 * records must be neither overwritten nor erased, even after their eviction.
 *
 * <p>Threading: the table's thread adds pins, and any thread releases them.
 */
final class KeyPins {

    private final Map<Object, Long> addresses = new HashMap<>();
    /** Read before every entry, and so without the lock. */
    private volatile long lowest = Long.MAX_VALUE;

    /** Returns the action that releases the new pin. It may run more than once. */
    synchronized Runnable add(long address) {
        Object pin = new Object();
        addresses.put(pin, address);
        lowest = Math.min(lowest, address);
        return () -> release(pin);
    }

    private synchronized void release(Object pin) {
        addresses.remove(pin);
        lowest = addresses.values().stream().reduce(Long.MAX_VALUE, Math::min);
    }

    /** Lowers an address to the lowest pin. */
    long lower(long address) {
        return Math.min(address, lowest);
    }
}
