package io.dsfm.ratis.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats sizes written as an integer and an optional binary unit, such as {@code 64KiB}. */
public final class SizeText {

    /** Returned by {@link #parse} for malformed text. */
    public static final long NONE = -1;

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final Pattern FORM = Pattern.compile("([0-9]{1,18}) ?(B|KiB|MiB|GiB|TiB)?");

    private SizeText() {}

    /** Parses a size in bytes; returns {@link #NONE} if {@code text} is malformed. */
    public static long parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return NONE;
        }
        try {
            return Math.multiplyExact(Long.parseLong(matcher.group(1)), unitBytes(matcher.group(2)));
        } catch (ArithmeticException e) {
            return NONE;
        }
    }

    /** Formats a size in the largest unit that divides it evenly. */
    public static String format(long bytes) {
        for (String unit : new String[] {"TiB", "GiB", "MiB", "KiB"}) {
            if (bytes != 0 && bytes % unitBytes(unit) == 0) {
                return bytes / unitBytes(unit) + unit;
            }
        }
        return bytes + "B";
    }

    private static long unitBytes(@Nullable String unit) {
        return unit == null ? 1 : 1L << (10 * UNITS.indexOf(unit));
    }
}
