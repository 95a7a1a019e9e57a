package io.dsfm.statemachine.testkit;

import java.util.ArrayList;
import java.util.List;

/**
 * JVM settings that must not affect a state machine. An empty value means the same as in this JVM.
 *
 * @param locale a language and country, such as {@code tr-TR}
 * @param identityHashes the value of HotSpot's {@code -XX:hashCode} option
 */
record JvmSettings(String locale, String timeZone, String charset, String identityHashes) {

    /** The settings of this JVM. */
    static final JvmSettings SAME = new JvmSettings("", "", "", "");

    /**
     * Different case mapping for the letter i, an unusual UTC offset, ASCII only, and all identity hash codes equal.
     */
    static final JvmSettings TURKISH = new JvmSettings("tr-TR", "Pacific/Chatham", "US-ASCII", "2");

    /** Different digits, decimal separator and calendar, a single-byte charset, and sequential identity hash codes. */
    static final JvmSettings PERSIAN = new JvmSettings("fa-IR", "America/St_Johns", "ISO-8859-1", "3");

    List<String> options() {
        List<String> options = new ArrayList<>();
        if (!locale.isEmpty()) {
            String[] parts = locale.split("-", -1);
            options.add("-Duser.language=" + parts[0]);
            options.add("-Duser.country=" + parts[1]);
        }
        if (!timeZone.isEmpty()) {
            options.add("-Duser.timezone=" + timeZone);
        }
        if (!charset.isEmpty()) {
            options.add("-Dfile.encoding=" + charset);
        }
        if (!identityHashes.isEmpty()) {
            options.add("-XX:+UnlockExperimentalVMOptions");
            options.add("-XX:hashCode=" + identityHashes);
        }
        return options;
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        add(parts, "locale ", locale);
        add(parts, "time zone ", timeZone);
        add(parts, "charset ", charset);
        add(parts, "identity hash codes of mode ", identityHashes);
        return parts.isEmpty() ? "the same settings" : String.join(", ", parts);
    }

    private static void add(List<String> parts, String name, String value) {
        if (!value.isEmpty()) {
            parts.add(name + value);
        }
    }
}
