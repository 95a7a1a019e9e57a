package io.dsfm.service.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.ToNumberPolicy;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.dsfm.service.wire.Canonical;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads JSON strictly, and writes it as one line that is safe to print on a terminal. */
final class JsonSyntax {

    /** Each level of messages may need an object and an array. */
    private static final int DEPTH_MAX = 2 * (Canonical.DEPTH_MAX + 1);

    private static final int EXCERPT_LENGTH_MAX = 60;
    private static final int PATH_LENGTH_MAX = 120;
    private static final Pattern PATH_ENDS = Pattern.compile("^\\$\\.?|\\.$");
    private static final Pattern LOCATION = Pattern.compile("line [0-9]+ column [0-9]+");

    /** Control characters, line separators, lone surrogates, and what reverses the direction of the rest of a line. */
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}\\u202a-\\u202e\\u2066-\\u2069]");

    private final JsonReader in;
    private final int valuesMax;
    private int values;

    private JsonSyntax(JsonReader in, int valuesMax) {
        this.in = in;
        this.valuesMax = valuesMax;
    }

    /** Parses one value. Unlike Gson's own parser, it rejects duplicate names, unquoted text and trailing text. */
    static JsonElement parse(String text) {
        return parse(text, Integer.MAX_VALUE);
    }

    /** Parses a value that contains at most {@code valuesMax} values, which bounds the memory of the result. */
    static JsonElement parse(String text, int valuesMax) {
        JsonReader in = new JsonReader(new StringReader(text));
        String problem = "invalid JSON";
        try {
            JsonElement value = new JsonSyntax(in, valuesMax).read(0);
            problem = "unexpected text after the JSON value";
            if (in.peek() == JsonToken.END_DOCUMENT) {
                return value;
            }
        } catch (EOFException e) {
            problem = "incomplete JSON";
        } catch (IOException | NumberFormatException e) {
            // reported below, since Gson's message is advice for programmers
        }
        Matcher location = LOCATION.matcher(in.toString());
        String path = path(in);
        throw new IllegalArgumentException(problem + (location.find() ? " near " + location.group() : "")
                + (path.isEmpty() ? "" : ", at or after field '" + path + "'") + ": text='"
                + excerpt(text) + "', accepted: one object with names and strings in double quotes;"
                + " in a shell, put it in single quotes");
    }

    private JsonElement read(int depth) throws IOException {
        if (++values > valuesMax) {
            throw new IllegalArgumentException("the JSON has too many values, accepted: up to " + valuesMax);
        }
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("the JSON is nested too deeply, accepted: up to "
                    + Canonical.REQUEST_DEPTH_MAX + " levels of messages");
        }
        return switch (in.peek()) {
            case BEGIN_OBJECT -> readObject(depth);
            case BEGIN_ARRAY -> readArray(depth);
            case NUMBER -> new JsonPrimitive(ToNumberPolicy.LAZILY_PARSED_NUMBER.readNumber(in));
            case BOOLEAN -> new JsonPrimitive(in.nextBoolean());
            case NULL -> {
                in.nextNull();
                yield JsonNull.INSTANCE;
            }
            default -> new JsonPrimitive(in.nextString());
        };
    }

    private JsonObject readObject(int depth) throws IOException {
        JsonObject object = new JsonObject();
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            if (object.has(name)) {
                throw new IllegalArgumentException(
                        "duplicate field '" + path(in) + "', accepted: each field at most once");
            }
            object.add(name, read(depth + 1));
        }
        in.endObject();
        return object;
    }

    private JsonArray readArray(int depth) throws IOException {
        JsonArray array = new JsonArray();
        in.beginArray();
        while (in.hasNext()) {
            array.add(read(depth + 1));
        }
        in.endArray();
        return array;
    }

    /** Returns the path of the field that was read last; empty at the top level. */
    private static String path(JsonReader in) {
        return printable(tail(PATH_ENDS.matcher(in.getPath()).replaceAll("")));
    }

    /** Returns the end of a field's path, for an error message. */
    static String tail(String path) {
        return path.codePointCount(0, path.length()) <= PATH_LENGTH_MAX
                ? path
                : "..." + path.substring(path.offsetByCodePoints(path.length(), -PATH_LENGTH_MAX));
    }

    static String format(JsonElement value) {
        if (value instanceof JsonObject object) {
            StringJoiner members = new StringJoiner(", ", "{", "}");
            object.entrySet().forEach(member -> members.add(quote(member.getKey()) + ": " + format(member.getValue())));
            return members.toString();
        }
        if (value instanceof JsonArray array) {
            StringJoiner elements = new StringJoiner(", ", "[", "]");
            array.forEach(element -> elements.add(format(element)));
            return elements.toString();
        }
        return value instanceof JsonPrimitive primitive && primitive.isString()
                ? quote(primitive.getAsString())
                : value.toString();
    }

    /** Escapes what would break a line or control a terminal. All other text stays as it is. */
    static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll(found -> switch (found.group()) {
            case "\n" -> "\\\\n";
            case "\r" -> "\\\\r";
            case "\t" -> "\\\\t";
            default -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0));
        });
    }

    /** Returns the start of the text, for an error message. */
    static String excerpt(String text) {
        return text.codePointCount(0, text.length()) <= EXCERPT_LENGTH_MAX
                ? printable(text)
                : printable(text.substring(0, text.offsetByCodePoints(0, EXCERPT_LENGTH_MAX))) + "...";
    }

    static String quote(String text) {
        return '"' + printable(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }
}
