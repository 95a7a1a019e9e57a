package io.dsfm.ratis.loader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts CSV cells and the members of JSON Lines to Protobuf's JSON mapping, each without regard to the other rows.
 *
 * <p>Failure: {@link IllegalArgumentException}. A value that has no other spelling is passed on as it is, so that the
 * encoder's reason quotes the file.
 */
final class Values {
    /** The exponent is bounded, because converting 1e999999999 to an integer takes minutes. */
    private static final Pattern JSON_NUMBER = Pattern.compile("-?\\d{1,400}(\\.\\d{1,400})?([eE][-+]?\\d{1,3})?");

    private static final Set<String> NULL_WORDS =
            Set.of("\\N", "NULL", "null", "None", "NA", "<NA>", "NaN", "nan", "NaT");

    private final Origin origin;
    private final @Nullable String nullMarker;
    private final Numbers numbers;
    private final Times times;
    private final Bytes bytes;
    private final Notations notations;

    Values(InputFile options, Origin origin, Notations notations) {
        this.origin = origin;
        this.notations = notations;
        nullMarker = options.nullMarker;
        numbers = new Numbers(options.decimal, origin, notations);
        times = new Times(options.zone, options.timeUnit, notations);
        bytes = new Bytes(options.bytes, origin, notations);
    }

    /** Adds the evidence that only a whole CSV file gives. */
    void onEnd() {
        numbers.onEnd();
    }

    /** Whether some program writes this word for a missing value. */
    static boolean isNullWord(String text) {
        return NULL_WORDS.contains(text);
    }

    static Cell.Refusal nullOrValue(Cell word) {
        return word.ambiguity("a missing value (--null '" + word.text() + "')", "that word (--null '')");
    }

    /** Whether a cell is the value as it stands, so that a blank one is a value too. */
    static boolean isText(FieldDescriptor field) {
        JavaType type = Fields.unwrapped(field).getJavaType();
        return !field.isRepeated()
                && (type == JavaType.STRING || type == JavaType.BYTE_STRING || is(field, "FieldMask"));
    }

    /** Whether a cell may hold any JSON value, or else text. */
    static boolean isFreeForm(FieldDescriptor field) {
        return is(field, "Value");
    }

    static boolean mayBeText(FieldDescriptor field) {
        return isText(field) || isFreeForm(field);
    }

    static boolean isNumeric(FieldDescriptor field) {
        return !field.isRepeated() && (isInteger(field) || isReal(field));
    }

    /** Whether the word names a value of the field's type, such as NaN. */
    static boolean isConstant(FieldDescriptor field, String word) {
        return !field.isRepeated() && named(Fields.unwrapped(field), word) != null;
    }

    /** Whether the text could be a cell of the field, judging only by numbers. */
    static boolean admits(FieldDescriptor field, String text) {
        return !isNumeric(field) || text.isBlank() || isNullWord(text) || Numbers.isNumber(text.strip());
    }

    /** Reads a CSV cell. Returns null if it leaves the field unset. */
    @Nullable
    JsonNode readCell(FieldDescriptor field, Cell cell) {
        String text = cell.text();
        if (text.isBlank() && !isText(field)) {
            return null;
        }
        FieldDescriptor leaf = field.isRepeated() ? field : Fields.unwrapped(field);
        if (!leaf.isRepeated() && leaf.getJavaType() != JavaType.MESSAGE) {
            boolean isNull = is(field, "NullValue") && text.equals("null");
            return isNull ? NullNode.instance : scalar(leaf, TextNode.valueOf(text), cell, /* isWholeCell= */ true);
        }
        boolean isStringForm = is(field, "Timestamp") || is(field, "Duration") || is(field, "FieldMask");
        if (isStringForm && !text.startsWith("{")) {
            return value(field, TextNode.valueOf(text), cell);
        }
        return !isFreeForm(field) && isNullWord(text) ? null : member(field, structure(field, cell), cell);
    }

    /** Parses the cell of a list, a map or a message: as JSON if possible, and otherwise as a {@linkplain Literals literal}. */
    private JsonNode structure(FieldDescriptor field, Cell cell) {
        String text = cell.text();
        boolean isList = field.isRepeated() && !field.isMapField();
        boolean isPostgresArray = isList && text.startsWith("{");
        JsonNode json = isPostgresArray ? null : JsonTree.tryParse(text);
        if (json != null) {
            return json;
        }
        if (isFreeForm(field)) {
            if (text.startsWith("{'") || text.startsWith("['")) {
                throw cell.rejection("this may be text or a Python literal; write it as JSON");
            }
            return TextNode.valueOf(text);
        }
        String wellKnown = Fields.wellKnown(field.isMapField() ? mapValue(field) : field);
        if (Set.of("Value", "Struct", "ListValue", "Any").contains(wellKnown)) {
            throw cell.rejection("not JSON"); // no field tells the types of a literal's scalars
        }
        try {
            return Literals.parse(text, isList, style -> observe(style, cell));
        } catch (IllegalArgumentException e) {
            throw cell.rejection(e.getMessage() + ", accepted: JSON, such as " + (isList ? "[1, 2]" : "{\"id\": 1}"));
        }
    }

    private void observe(Literals.Style style, Cell cell) {
        Evidence isPython = notations.of(Literals.Style.PYTHON);
        if (style == Literals.Style.PYTHON) {
            isPython.confirm();
        } else {
            isPython.contradict(cell);
        }
    }

    /** Converts the value of a field, with all of its elements. Returns null if it leaves the field unset. */
    @Nullable
    JsonNode member(FieldDescriptor target, JsonNode json, Cell place) {
        if (isMissing(target, json)) {
            return null;
        }
        if (target.isMapField() && json instanceof ObjectNode map) {
            map.properties().forEach(entry -> entry.setValue(element(mapValue(target), entry.getValue(), place)));
        } else if (target.isRepeated() && json instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                list.set(i, element(target, list.get(i), place));
            }
        }
        return target.isRepeated() ? json : value(target, json, place);
    }

    /** Null and pandas' NaN stand for a missing value, unless they are values of the field's type. */
    private static boolean isMissing(FieldDescriptor target, JsonNode json) {
        if (json.isNull()) {
            return target.isRepeated() || !Set.of("Value", "NullValue").contains(Fields.wellKnown(target));
        }
        if (json.isPojo()) {
            return target.isRepeated() || Fields.unwrapped(target).getJavaType() == JavaType.MESSAGE;
        }
        return json.equals(JsonTree.NAN) && (target.isRepeated() || !isReal(target));
    }

    /** An element cannot be unset, so a missing one becomes null for the encoder to reject. */
    private JsonNode element(FieldDescriptor target, JsonNode json, Cell place) {
        JsonNode value = value(target, json, place);
        return value == null ? NullNode.instance : value;
    }

    /** Converts a single value. A well-known type that is written as an object is left to the encoder. */
    private @Nullable JsonNode value(FieldDescriptor target, JsonNode json, Cell place) {
        if (json instanceof ObjectNode object && target.getJavaType() == JavaType.MESSAGE) {
            return Fields.wellKnown(target).isEmpty() ? message(target, object, place) : json;
        }
        if (json.isContainerNode() || json.isNull()) {
            return json;
        }
        return scalar(Fields.unwrapped(target), json, place, /* isWholeCell= */ false);
    }

    private JsonNode message(FieldDescriptor target, ObjectNode object, Cell place) {
        ObjectNode message = object.objectNode();
        for (var entry : object.properties()) {
            FieldDescriptor inner = RequestEncoder.field(target.getMessageType(), entry.getKey());
            JsonNode value = inner == null ? entry.getValue() : member(inner, entry.getValue(), place);
            if (value != null) {
                message.set(entry.getKey(), value);
            }
        }
        return message;
    }

    /** Returns null for a null marker. {@code isWholeCell} is false for a value inside JSON or a literal. */
    private @Nullable JsonNode scalar(FieldDescriptor target, JsonNode json, Cell place, boolean isWholeCell) {
        String text = json.asText();
        if (json.isPojo() && mayBeValue(target, text)) {
            if (nullMarker == null && origin != Origin.PANDAS) {
                notations.of(Literals.Style.PYTHON).doubt(() -> nullOrValue(place.withText(text)));
            }
            if (nullMarker == null || origin == Origin.PANDAS || text.equals(nullMarker)) {
                return null;
            }
        }
        // DuckDB does not quote the strings in a list.
        boolean isText = json.isTextual() || (origin != Origin.JSON && !json.equals(JsonTree.NAN));
        if (target.getJavaType() == JavaType.STRING) {
            return isText ? TextNode.valueOf(text) : json;
        }
        if (target.getJavaType() == JavaType.BYTE_STRING) {
            return json.isTextual() || json.isPojo() ? TextNode.valueOf(bytes.read(place.withText(text))) : json;
        }
        if (target.getJavaType() == JavaType.MESSAGE && !isTime(target)) {
            return json;
        }
        String converted = token(target, place.withText(text.strip()), isWholeCell);
        if (converted == null) {
            return null;
        }
        boolean isBareWord = json.isNumber() && !Character.isDigit(text.charAt(text.length() - 1)); // NaN needs quotes
        return converted.equals(text) && !isBareWord ? json : TextNode.valueOf(converted);
    }

    /** Whether a {@linkplain #isNullWord word for a missing value} could also be a value that differs from an unset field. */
    static boolean mayBeValue(FieldDescriptor field, String word) {
        JavaType type = Fields.unwrapped(field).getJavaType();
        if (type == JavaType.ENUM) {
            var constant = Fields.constant(field.getEnumType(), word);
            return constant != null && (constant.getNumber() != 0 || field.hasPresence());
        }
        return type == JavaType.STRING || type == JavaType.BYTE_STRING || is(field, "FieldMask") || isFreeForm(field);
    }

    /** Reads a value that is not text. Returns null for a null marker. */
    private @Nullable String token(FieldDescriptor target, Cell cell, boolean isWholeCell) {
        String named = named(target, cell.text());
        if (named != null || isNullWord(cell.text())) {
            return named;
        }
        if (target.getJavaType() == JavaType.ENUM) {
            return looseConstant(target, cell.text());
        }
        if (isTime(target)) {
            boolean isDuration = Fields.wellKnown(target).equals("Duration");

            return isDuration ? times.readDuration(cell) : times.readTime(cell);
        }
        return isInteger(target) || isReal(target) ? number(target, cell, isWholeCell) : cell.text();
    }

    private String looseConstant(FieldDescriptor target, String text) {
        var constant = Fields.looseConstant(target.getEnumType(), text);
        if (constant == null) {
            return text;
        }
        notations.onLooseRow();
        return constant.getName();
    }

    /** Returns the JSON mapping's name for a boolean, an enum value, NaN or infinity, and otherwise null. */
    private static @Nullable String named(FieldDescriptor target, String text) {
        if (target.getJavaType() == JavaType.ENUM) {
            var constant = Fields.constant(target.getEnumType(), text);
            return constant == null ? null : constant.getName();
        }
        if (target.getJavaType() == JavaType.BOOLEAN) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "true", "t", "yes", "y", "1", "1.0" -> "true";
                case "false", "f", "no", "n", "0", "0.0" -> "false";
                default -> null;
            };
        }
        if (!isReal(target)) {
            return null;
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "nan", "-nan" -> "NaN";
            case "inf", "+inf", "infinity", "+infinity" -> "Infinity";
            case "-inf", "-infinity" -> "-Infinity";
            default -> null;
        };
    }

    /** Only a whole cell follows a locale. Inside JSON or a list, the decimal mark is a point. */
    private String number(FieldDescriptor target, Cell cell, boolean isWholeCell) {
        boolean isInteger = isInteger(target);

        String number = isWholeCell ? numbers.read(cell, isInteger) : cell.text();
        if (!isInteger) {
            return number;
        }
        if (isWholeCell && (number.contains("e") || number.contains("E"))) {
            throw cell.rejection("scientific notation may have lost digits; write all of them");
        }
        boolean isNumber = RequestEncoder.isPlainNumber(number, true)
                || JSON_NUMBER.matcher(number).matches();
        return isNumber ? Numbers.integer(number, cell) : number;
    }

    private static boolean is(FieldDescriptor field, String wellKnown) {
        return !field.isRepeated() && Fields.wellKnown(field).equals(wellKnown);
    }

    private static FieldDescriptor mapValue(FieldDescriptor map) {
        return map.getMessageType().findFieldByName("value");
    }

    private static boolean isTime(FieldDescriptor field) {
        String wellKnown = Fields.wellKnown(field);
        return wellKnown.equals("Timestamp") || wellKnown.equals("Duration");
    }

    private static boolean isInteger(FieldDescriptor field) {
        JavaType type = Fields.unwrapped(field).getJavaType();
        return type == JavaType.INT || type == JavaType.LONG;
    }

    private static boolean isReal(FieldDescriptor field) {
        JavaType type = Fields.unwrapped(field).getJavaType();
        return type == JavaType.FLOAT || type == JavaType.DOUBLE;
    }
}
