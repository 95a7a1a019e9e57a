package io.dsfm.ratis.application.host;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Tells a sender whether the receiver must be woken. The receiver sets the flag and then checks for messages again; the
 * sender writes its message and then checks the flag. With a fence in between, at least one of them sees the other's
 * write.
 */
final class SleepFlag {

    private static final int AWAKE = 0;
    private static final int ASLEEP = 1;
    private static final VarHandle INTS = MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final ByteBuffer words;
    private final int offset;

    SleepFlag(ByteBuffer words, int offset) {
        this.words = words;
        this.offset = offset;
    }

    /** Called by the receiver, which must then check for messages once more. */
    void sleep() {
        INTS.setVolatile(words, offset, ASLEEP);
        VarHandle.fullFence();
    }

    /** Called by the sender after a write. Returns true if it must wake the receiver, at most once per sleep. */
    boolean tryWake() {
        VarHandle.fullFence();
        return (int) INTS.getVolatile(words, offset) == ASLEEP && INTS.compareAndSet(words, offset, ASLEEP, AWAKE);
    }

    /** Called by the receiver when it resumes. A spurious wake-up may still follow. */
    void awake() {
        INTS.setVolatile(words, offset, AWAKE);
    }
}
