package io.dsfm.ratis.bench;

import org.jspecify.annotations.Nullable;

/** Validates option values. Messages use the option's name on the command line. */
public final class OptionCheck {

    private OptionCheck() {}

    /** Throws {@link IllegalArgumentException} unless the value is valid. */
    public static void require(boolean isValid, String name, @Nullable Object value, String accepted) {
        if (!isValid) {
            throw new IllegalArgumentException("invalid value: " + name + "=" + value + ", accepted: " + accepted);
        }
    }

    public static void requireRange(String name, long value, long min, long max) {
        require(value >= min && value <= max, name, value, min + " to " + max);
    }
}
