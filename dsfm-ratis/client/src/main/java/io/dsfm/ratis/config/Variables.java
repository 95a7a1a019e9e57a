package io.dsfm.ratis.config;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands {@code ${env:NAME}} and {@code ${env:NAME:-DEFAULT}} in one value. The result is not expanded again. */
final class Variables {

    static final String ACCEPTED = "${env:NAME} for a variable that is set, or ${env:NAME:-DEFAULT}";

    private static final String START = "${env:";
    private static final Pattern REFERENCE =
            Pattern.compile("(\\$?)\\$\\{env:(?:([A-Za-z_][A-Za-z0-9_]*)(?::-([^{}]*))?})?");

    private Variables() {}

    /**
     * Returns the expanded text. An empty variable counts as unset, so that a mistake in a deployment cannot silently
     * select a default.
     *
     * @throws IllegalArgumentException if a reference is malformed or a variable has no value
     */
    static String expand(String text, Map<String, String> environment) {
        return REFERENCE.matcher(text).replaceAll(reference -> {
            if (!reference.group(1).isEmpty()) {
                return Matcher.quoteReplacement(reference.group().substring(1));
            }
            String name = reference.group(2);
            if (name == null) {
                throw new IllegalArgumentException("found '" + text + "', which has a malformed variable reference");
            }
            String value = environment.getOrDefault(name, "");
            if (value.isEmpty() && reference.group(3) == null) {
                throw new IllegalArgumentException("the environment variable " + name + " is "
                        + (environment.containsKey(name) ? "empty" : "not set"));
            }
            return Matcher.quoteReplacement(value.isEmpty() ? reference.group(3) : value);
        });
    }

    /** Returns text that {@link #expand} turns back into the argument. */
    static String escape(String text) {
        return text.replace(START, "$" + START);
    }
}
