package io.dsfm.maelstrom.workload.store;

import io.dsfm.statemachine.Digest64;

/**
 * Computes the state digest from the number of entries and the sum of their hashes, so that variants can update it
 * incrementally.
 */
public final class StateDigest {

    private static final long REGISTER = 1;
    private static final long LIST = 2;
    private static final long NUMBER = 3;

    public static final long EMPTY_CHAIN = Digest64.EMPTY;

    private StateDigest() {}

    public static long ofRegister(Key key, byte[] value) {
        return entry(REGISTER, key, Digest64.of(value));
    }

    public static long ofList(Key key, long chain) {
        return entry(LIST, key, chain);
    }

    public static long ofNumber(Key key, long number) {
        return entry(NUMBER, key, Digest64.mix(number));
    }

    public static long chain(long chain, byte[] item) {
        return Digest64.append(chain, item, 0, item.length);
    }

    public static long of(long sum, long entries) {
        return Digest64.append(Digest64.append(Digest64.EMPTY, sum), entries);
    }

    private static long entry(long kind, Key key, long content) {
        long head = Digest64.append(Digest64.append(Digest64.EMPTY, kind), key.space());
        return Digest64.append(Digest64.append(head, key.name(), 0, key.name().length), content);
    }
}
