package io.dsfm.ratis.wire;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The syntax of an idempotency key, which both clients and nodes check. */
public final class IdempotencyKeys {

    public static final int KEY_CHARS_MAX = 255;

    public static final int CALLER_CHARS_MAX = 2_048;

    private static final String ACCEPTED = ", accepted: 1 to " + KEY_CHARS_MAX + " printable ASCII characters";

    private IdempotencyKeys() {}

    /** Returns what is wrong with a key or with the name of its caller, or null if both are well-formed. */
    public static @Nullable String problem(String key, String caller) {
        if (key.isEmpty() || key.length() > KEY_CHARS_MAX) {
            return "invalid idempotency key: length=" + key.length() + ACCEPTED;
        }
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) < ' ' || key.charAt(i) > '~') {
                String found = String.format(Locale.ROOT, "character=U+%04X, offset=%d", key.codePointAt(i), i);
                return "invalid idempotency key: " + found + ACCEPTED;
            }
        }
        return caller.length() > CALLER_CHARS_MAX
                ? "caller name too long: length=" + caller.length() + ", accepted: up to " + CALLER_CHARS_MAX
                : null;
    }
}
