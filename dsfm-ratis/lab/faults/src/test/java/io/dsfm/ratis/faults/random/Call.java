package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Journal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An input or a query of the journal. A faulty instance is a correct one whose calls are altered on the way in, so the same
 * bugs work in a state machine and in a service.
 *
 * @param mark the number of the step whose bug strikes on this input; 0 for none
 * @param lie not 0 to give a wrong reply, which differs between variants
 * @param corruption not 0 to make the state wrong
 */
record Call(long number, int flags, int mark, int lie, int corruption) {

    /** The reply shows whether the state is wrong. */
    static final int PROBE = 1;

    static final int SETS_TIMER = 2;
    static final int HAS_PRIVATE_EVENT = 4;
    static final int THROWS = 8;

    /** Every instance takes {@link #LONG_CALL} for it. */
    static final int TAKES_LONG = 16;

    /** It takes as long as {@link Pace} says. */
    static final int COSTLY = 32;

    /** The reply ends with {@link #PADDING_BYTES} zeros, and the answer starts with them. */
    static final int LARGE_OUTPUT = 64;

    static final Duration LONG_CALL = Duration.ofMillis(100);

    /** The timers of this many consecutive inputs are due one after the other. */
    static final int TIMER_DELAYS = 48;

    static final int PADDING_BYTES = 60_000;
    static final int BYTES = 32;

    /** Shows where a call starts within a service's envelope. */
    private static final long MAGIC = 0x4a6f75726e616c21L;

    /** Returns null if the bytes hold no call, as in the node's own queries. */
    static @Nullable Call in(ByteBuffer bytes) {
        int at = offsetIn(bytes);
        if (at < 0) {
            return null;
        }
        ByteBuffer in = bytes.duplicate().position(at + Long.BYTES);
        return new Call(in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
    }

    /** Returns the numbers of all calls in the bytes. */
    static List<Long> numbersIn(ByteBuffer bytes) {
        List<Long> numbers = new ArrayList<>();
        ByteBuffer rest = bytes.duplicate();
        for (int at = offsetIn(rest); at >= 0; at = offsetIn(rest.position(at + BYTES))) {
            numbers.add(rest.getLong(at + Long.BYTES));
        }
        return numbers;
    }

    private static int offsetIn(ByteBuffer bytes) {
        for (int at = bytes.position(); at + BYTES <= bytes.limit(); at++) {
            if (bytes.getLong(at) == MAGIC) {
                return at;
            }
        }
        return -1;
    }

    byte[] bytes(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        Arrays.fill(bytes, (byte) number);
        ByteBuffer.wrap(bytes)
                .putLong(MAGIC)
                .putLong(number)
                .putInt(flags)
                .putInt(mark)
                .putInt(lie)
                .putInt(corruption);
        return bytes;
    }

    /** Returns a copy of the bytes with this call in place of theirs. */
    ByteBuffer replacingIn(ByteBuffer original) {
        ByteBuffer copy = ByteBuffer.allocate(original.remaining())
                .put(original.duplicate())
                .flip();
        return copy.put(offsetIn(copy), bytes(BYTES));
    }

    /** An event names only the input, so that it is the same for an altered call. */
    byte[] event() {
        return new Call(number, 0, 0, 0, 0).bytes(BYTES);
    }

    /** The event of the timer that an input has set. */
    static byte[] timerEvent(long number) {
        return new Call(number, SETS_TIMER, 0, 0, 0).bytes(BYTES);
    }

    Duration timerDelay() {
        return Duration.ofMillis(40 + 2 * (number % TIMER_DELAYS));
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** A wrong reply has a negative version. */
    byte[] reply(int place, int stateCorruption) {
        int error = lie + (has(PROBE) ? stateCorruption : 0);
        byte[] reply = new Journal.Reply(number, place, error == 0 ? 1 : -error).bytes();
        return Arrays.copyOf(reply, reply.length + paddingBytes());
    }

    int paddingBytes() {
        return has(LARGE_OUTPUT) ? PADDING_BYTES : 0;
    }

    /** A wrong answer ends with a negative number. */
    byte[] answer(List<Long> numbers, int stateCorruption) {
        int error = lie + (has(PROBE) ? stateCorruption : 0);
        ByteBuffer answer = ByteBuffer.allocate(paddingBytes() + (numbers.size() + (error == 0 ? 0 : 1)) * Long.BYTES)
                .position(paddingBytes());
        numbers.forEach(answer::putLong);
        return (error == 0 ? answer : answer.putLong(-error)).array();
    }
}
