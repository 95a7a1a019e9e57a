package io.dsfm.service.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** A key's first eight bytes, padded with zeros, as a number. If two prefixes differ, their order is that of the keys. */
final class KeyPrefix {

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private KeyPrefix() {}

    static long of(byte[] key) {
        return of(key, 0, key.length);
    }

    static long of(byte[] bytes, int start, int end) {
        long prefix = 0;
        if (end - start >= Long.BYTES) {
            prefix = (long) LONG.get(bytes, start);
        } else {
            for (int i = 0; i < end - start; i++) {
                prefix |= (bytes[start + i] & 0xFFL) << (Long.SIZE - Byte.SIZE * (i + 1));
            }
        }
        return prefix ^ Long.MIN_VALUE;
    }
}
