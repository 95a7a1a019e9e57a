package io.dsfm.statemachine.testkit;

/**
 * Generates the inputs of a test run. To keep runs reproducible from the seed, a source may depend only on its own
 * state and on {@code random}. A run creates several sources, and all must generate the same inputs.
 *
 * <p>Generate mostly well-formed inputs. The kit derives truncated, padded and bit-flipped ones from them.
 *
 * <p>Threading: one thread.
 */
@FunctionalInterface
public interface InputSource {

    /** The log time before the first input: 2024-01-01T00:00:00Z, deliberately neither zero nor the current time. */
    long START_NANOS = 1_704_067_200_000_000_000L;

    /**
     * Returns the next input.
     *
     * @param random the only permitted source of randomness
     * @return the bytes, which may be empty and must not be modified afterwards; or null if there are no more inputs
     */
    byte[] next(SeededRandom random);

    /**
     * Receives the current log time before each call of {@link #next}. The kit advances time to timer deadlines, so a
     * source whose inputs contain times needs this value.
     */
    default void onTime(long timestampNanos) {
        // Most inputs contain no times.
    }

    /**
     * Returns the positive client id for the last input. The default picks one of four ids, three of which are equal in
     * their low 32 bits, to catch code that truncates ids.
     */
    default long clientId(SeededRandom random) {
        int client = random.below(4);
        return client < 2 ? 1 + client : 2 + (5L * client << 32);
    }

    /**
     * Returns the log time, in nanoseconds (0 or more), between the last input and the one before it. If both are in
     * one log entry, the time passes before the next entry. The default is mostly microseconds, and occasionally
     * seconds.
     */
    default long stepNanos(SeededRandom random) {
        int dice = random.below(64);
        if (dice == 0) {
            return 0;
        }
        return dice < 60 ? random.between(1, 1_000_000) : random.between(1_000_000, 5_000_000_000L);
    }

    /**
     * Whether the inputs contain precomputed times relative to {@link #START_NANOS}, as recorded inputs do. If true,
     * log time advances only by {@link #stepNanos}. If false (the default), the kit also jumps to timer deadlines,
     * however distant, and to the moments just before and after them.
     */
    default boolean keepsTime() {
        return false;
    }

    /** Returns the caller of the last input or query. The default is anonymous. */
    default String caller(SeededRandom random) {
        return "";
    }
}
