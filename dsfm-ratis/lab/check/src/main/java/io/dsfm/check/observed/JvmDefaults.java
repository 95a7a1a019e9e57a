package io.dsfm.check.observed;

import java.util.List;
import java.util.Locale;

/**
 * The defaults that a JVM takes from its machine, and that no result may depend on.
 *
 * @param locale a language and a country, such as {@code tr-TR}
 */
public record JvmDefaults(String timeZone, String locale, String charset) {

    /**
     * Those of n1, n2 and n3. Chatham has daylight saving time and a fractional offset. It is more than 24 hours ahead of the
     * last zone, so their dates differ at every instant. Turkish has its own case mapping and a decimal comma, and Persian
     * has its own digits.
     */
    public static final List<JvmDefaults> OF_NODES = List.of(
            new JvmDefaults("UTC", "en-US", "UTF-8"),
            new JvmDefaults("Pacific/Chatham", "tr-TR", "ISO-8859-1"),
            new JvmDefaults("Etc/GMT+12", "fa-IR", "US-ASCII"));

    public List<String> flags() {
        Locale parsed = Locale.forLanguageTag(locale);
        return List.of(
                "-Duser.timezone=" + timeZone,
                "-Duser.language=" + parsed.getLanguage(),
                "-Duser.country=" + parsed.getCountry(),
                "-Dfile.encoding=" + charset);
    }

    @Override
    public String toString() {
        return timeZone + ", " + locale + ", " + charset;
    }
}
