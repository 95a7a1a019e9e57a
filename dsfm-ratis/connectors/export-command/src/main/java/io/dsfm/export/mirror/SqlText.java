package io.dsfm.export.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.statemachine.Digest64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names and text in the forms that PostgreSQL accepts. */
final class SqlText {

    /** PostgreSQL would silently truncate a longer name. The names of tables and fields are ASCII. */
    private static final int NAME_CHARS_MAX = 63;

    private static final int HASH_CHARS = 8;

    /** A noncharacter, which Unicode reserves for such uses. */
    private static final String ESCAPE = "\uffff";

    /** Matches every backslash pair, so that an escaped backslash before {@code u0000} is left alone. */
    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\u0000|\\\\u[fF]{4}|\\\\.|" + ESCAPE);

    private SqlText() {}

    /** Returns the name or, if it is too long, its start and a hash of the whole. */
    static String shorten(String name) {
        return name.length() <= NAME_CHARS_MAX
                ? name
                : name.substring(0, NAME_CHARS_MAX - HASH_CHARS - 1) + "_" + hash(name);
    }

    static String hash(String text) {
        return HexFormat.of().toHexDigits((int) Digest64.of(text.getBytes(UTF_8)));
    }

    static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Escapes NUL, which PostgreSQL cannot store. Different texts stay different, as keys must. */
    static String text(String text) {
        return text.replace(ESCAPE, ESCAPE + ESCAPE).replace("\0", ESCAPE + "0");
    }

    /** Applies {@link #text} to the strings in JSON. */
    static String json(String json) {
        if (!json.contains("\\u") && !json.contains(ESCAPE)) {
            return json;
        }
        return JSON_ESCAPE.matcher(json).replaceAll(found -> {
            String match = found.group();
            if (match.equals("\\u0000")) {
                return ESCAPE + "0";
            }
            boolean isEscape = match.equals(ESCAPE) || match.equalsIgnoreCase("\\uffff");
            return isEscape ? ESCAPE + ESCAPE : Matcher.quoteReplacement(match);
        });
    }
}
