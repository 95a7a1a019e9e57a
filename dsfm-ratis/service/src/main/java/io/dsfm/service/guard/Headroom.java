package io.dsfm.service.guard;

/** Provokes a stack overflow early. One that struck in the middle of a write would leave the store inconsistent. */
final class Headroom {

    /** A compiled frame has about 160 bytes, and an interpreted one twice as many. */
    private static final int FRAMES = 200;

    /** Never written. The compiler must read it, and must keep each value on the stack during the recursive call. */
    private static final long[] BALLAST = new long[16];

    private Headroom() {}

    /** Throws {@link StackOverflowError} unless about 32 KB of stack are left. */
    static void require() {
        if (descend(FRAMES) != 0) {
            throw new IllegalStateException("the ballast of the stack probe has changed");
        }
    }

    private static long descend(int frames) {
        if (frames == 0) {
            return 0;
        }
        long[] v = BALLAST;
        long a = v[0], b = v[1], c = v[2], d = v[3], e = v[4], f = v[5], g = v[6], h = v[7];
        long i = v[8], j = v[9], k = v[10], l = v[11], m = v[12], n = v[13], o = v[14], p = v[15];
        // Alternating operators keep the compiler from combining the values before the call.
        long half = (((((((descend(frames - 1) ^ a) + b) ^ c) + d) ^ e) + f) ^ g) + h;
        return (((((((half ^ i) + j) ^ k) + l) ^ m) + n) ^ o) + p;
    }
}
