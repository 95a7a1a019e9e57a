package io.dsfm.ratis.stored.impact;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A row, a reply or an event, or an element of a list in one, as the words and numbers of its JSON. Text is used rather than
 * bytes, because an id then looks the same in a key, in a field and inside a string.
 *
 * @param values by place, such as {@code row holds.account#1} for the first word or number of that field
 */
record Effect(Map<String, String> values) {
    private static final Pattern NEXT_ELEMENT = Pattern.compile("}\\s*,\\s*\\{");
    private static final Pattern TOKEN = Pattern.compile("\"(?<field>\\w+)\"\\s*:|\\d+|[\\p{L}-]+");

    /** Splits the text of a row, a reply or an event. {@code origin} names the table or the type. */
    static List<Effect> parse(String origin, String text) {
        List<Effect> effects = new ArrayList<>();
        for (String element : NEXT_ELEMENT.split(text, -1)) {
            Map<String, String> values = new HashMap<>();
            Map<String, Integer> counts = new HashMap<>();
            String field = "";
            for (Matcher token = TOKEN.matcher(element); token.find(); ) {
                if (token.group("field") != null) {
                    field = token.group("field");
                } else {
                    values.put(origin + "." + field + "#" + counts.merge(field, 1, Integer::sum), token.group());
                }
            }
            effects.add(new Effect(values));
        }
        return effects;
    }
}
