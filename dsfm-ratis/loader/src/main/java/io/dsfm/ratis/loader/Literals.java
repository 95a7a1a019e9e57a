package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the lists and objects that exports put in a CSV cell in place of JSON: PostgreSQL's {@code {a,"b c"}}, Python's
 * {@code ['a']} and {@code {'a': None}}, and DuckDB's {@code [a, 'b,c']} and {@code {a=1}}. Scalars become text, because
 * only their fields tell their types. An unquoted {@code None} or {@code nan} becomes a POJO node: it is a missing value to
 * Python, and text to DuckDB.
 *
 * <p>Failure: {@link IllegalArgumentException}.
 */
final class Literals {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int DEPTH_MAX = 128;
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(x\\p{XDigit}{2}|u\\p{XDigit}{4}|U\\p{XDigit}{8}|.)");
    private static final Pattern QUOTED = Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");
    private static final Pattern BARE_ELEMENT = Pattern.compile("[^,{}\"]++");
    private static final Pattern BARE_VALUE = Pattern.compile("[^,{}\\[\\]'\"]++");
    private static final Pattern BARE_KEY = Pattern.compile("[^,{}\\[\\]'\":=]++");

    /** An element of a Python set, whose apostrophes would be text in PostgreSQL's array. */
    private static final Pattern PYTHON_ELEMENT = Pattern.compile("\\(?b?'[^']*+'");

    /** All that Python writes without quotes. */
    private static final Pattern PYTHON_BARE =
            Pattern.compile("None|True|False|NaT|<NA>|-?(nan|inf|[\\d.]+(e[-+]\\d+)?)");

    /** Text that DuckDB would not have quoted. */
    private static final Pattern SIMPLE_TEXT = Pattern.compile("(?i)(?!null$)[\\pL\\d]([\\pL\\w .@/-]*[\\pL\\d])?");

    /** The program that a value's spelling points to. */
    enum Style {
        PYTHON,
        DUCKDB
    }

    private final String text;
    private final Consumer<Style> styles;

    private int next;

    private Literals(String text, Consumer<Style> styles) {
        this.styles = styles;
        this.text = text;
    }

    /** Parses a literal. {@code isList} tells PostgreSQL's array from an object, since both have braces. */
    static JsonNode parse(String text, boolean isList, Consumer<Style> styles) {
        Literals in = new Literals(text.strip(), styles);
        JsonNode value = isList && in.skip('{') ? in.postgresArray() : in.value(0);
        require(in.next == in.text.length() && value.isContainerNode(), "not a list or an object");
        return value;
    }

    /** Replaces the backslash escapes of Python, which include those of DuckDB and of PostgreSQL's arrays. */
    static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(found -> {
            String code = found.group(1);
            return Matcher.quoteReplacement(
                    switch (code) {
                        case "n" -> "\n";
                        case "r" -> "\r";
                        case "t" -> "\t";
                        case "\\", "'", "\"" -> code;
                        default -> {
                            require(code.length() > 2, "unknown escape '" + found.group() + "'");
                            yield Character.toString(Integer.parseInt(code.substring(1), 16));
                        }
                    });
        });
    }

    private JsonNode postgresArray() {
        ArrayNode array = NODES.arrayNode();
        while (hasMore(array, '}')) {
            require(
                    !PYTHON_ELEMENT.matcher(text).region(next, text.length()).lookingAt(),
                    "the apostrophes may be Python's quotes or text");
            boolean isQuoted = text.startsWith("\"", next);
            String element = isQuoted ? quoted() : take(BARE_ELEMENT).strip();
            array.add(!isQuoted && element.equals("NULL") ? NODES.nullNode() : NODES.textNode(element));
        }
        return array;
    }

    private JsonNode value(int depth) {
        require(depth < DEPTH_MAX, "nested too deeply");
        if (skip('[')) {
            ArrayNode array = NODES.arrayNode();
            while (hasMore(array, ']')) {
                array.add(value(depth + 1));
            }
            return array;
        }
        if (skip('{')) {
            ObjectNode object = NODES.objectNode();
            while (hasMore(object, '}')) {
                String key = isAtQuote() ? quoted() : take(BARE_KEY).strip();
                require((skip(':') || skip('=')) && !object.has(key), "a key is repeated or has no value");
                object.set(key, value(depth + 1));
            }
            return object;
        }
        if (isAtQuote()) {
            String value = quoted();
            if (SIMPLE_TEXT.matcher(value).matches()) {
                styles.accept(Style.PYTHON);
            }
            return NODES.textNode(value);
        }
        String bare = take(BARE_VALUE).strip();
        if (!PYTHON_BARE.matcher(bare).matches()) {
            styles.accept(Style.DUCKDB);
        }
        return switch (bare) {
            case "NULL", "null" -> NODES.nullNode();
            case "None", "nan", "NaT", "<NA>" -> NODES.pojoNode(bare);
            default -> NODES.textNode(bare);
        };
    }

    /** Consumes the closing bracket and returns false, or else the comma that precedes all elements but the first. */
    private boolean hasMore(JsonNode container, char end) {
        if (skip(end)) {
            return false;
        }
        require(container.isEmpty() || skip(','), "a comma is missing");
        skipSpaces();
        return true;
    }

    private boolean isAtQuote() {
        return text.startsWith("'", next) || text.startsWith("\"", next);
    }

    private String quoted() {
        String token = take(QUOTED);
        return unescape(token.substring(1, token.length() - 1));
    }

    private String take(Pattern token) {
        Matcher found = token.matcher(text).region(next, text.length());
        require(found.lookingAt(), "a value is missing");
        next = found.end();
        return found.group();
    }

    private boolean skip(char wanted) {
        skipSpaces();
        boolean isThere = next < text.length() && text.charAt(next) == wanted;
        if (isThere) {
            next++;
        }
        return isThere;
    }

    private void skipSpaces() {
        while (text.startsWith(" ", next)) {
            next++;
        }
    }
}
