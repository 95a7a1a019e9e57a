package io.dsfm.ratis.harness.report;

import java.util.Locale;

/** Formats numbers for reports, independently of the default locale. */
public final class Numbers {

    private Numbers() {}

    /** The middle value, or the mean of the two middle values; NaN if there are none. */
    public static double median(double[] ascending) {
        int count = ascending.length;
        return count == 0 ? Double.NaN : (ascending[(count - 1) / 2] + ascending[count / 2]) / 2;
    }

    /** Formats a duration with a suitable unit: 950 µs, 1.3 ms, 240 ms, 2.50 s. */
    public static String micros(double micros) {
        if (micros >= 1e6) {
            return fixed(micros / 1e6, 2) + " s";
        }
        return micros >= 1e3 ? fixed(micros / 1e3, micros >= 1e4 ? 0 : 1) + " ms" : fixed(micros, 0) + " µs";
    }

    /** Formats a count with thousands separators: 50,000. */
    public static String count(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /** Formats a count with a regular noun: 1 node, 3 nodes. */
    public static String count(long value, String noun) {
        return count(value) + " " + noun + (value == 1 ? "" : "s");
    }

    /** Formats a value with a fixed number of decimals, or as a dash if it is NaN. */
    public static String fixed(double value, int decimals) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    /** Formats a value with up to three decimals and no trailing zeros. */
    public static String plain(double value) {
        return fixed(value, 3).replaceFirst("\\.?0+$", "");
    }

    /** Like {@link #plain}, but abbreviates large values: 20k, 1.5M. */
    public static String brief(double value) {
        if (value >= 1e6) {
            return plain(value / 1e6) + "M";
        }
        return value >= 1e4 ? plain(value / 1e3) + "k" : plain(value);
    }

    /** Rounds to three decimals, the precision of JSON reports. */
    public static double rounded(double value) {
        return Math.round(value * 1e3) / 1e3;
    }
}
