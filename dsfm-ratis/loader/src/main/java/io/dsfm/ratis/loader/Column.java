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
 * Converts the values of a CSV column, or of a member in JSON Lines, to Protobuf's JSON mapping.
 *
 * <p>Every value is read twice. Until {@link #decide}, reading only gathers evidence of the column's format, and its
 * results mean nothing. From then on, all values are read in that format.
 *
 * <p>Failure: {@link IllegalArgumentException}. A value that has no other spelling is passed on as it is, so that the
 * encoder's reason quotes the file.
 */
final class Column {
    /** The exponent is bounded, because converting 1e999999999 to an integer takes minutes. */
    private static final Pattern JSON_NUMBER = Pattern.compile("-?\\d{1,400}(\\.\\d{1,400})?([eE][-+]?\\d{1,3})?");

    private final String name;
    private final FieldDescriptor field;
    private final boolean isCsv;
    private final NumberColumn numbers;
    private final TimeColumn times;
    private final BytesColumn bytes = new BytesColumn();
    private final Literals.Style literals = new Literals.Style();
    private boolean isDecided;

    Column(String name, FieldDescriptor field, InputFile options, boolean isCsv) {
        this.name = name;
        this.field = field;
        this.isCsv = isCsv;
        numbers = new NumberColumn(options.decimal);
        times = new TimeColumn(options.zone, options.timeUnit);
    }

    /** Whether a cell is the value as it stands, so that a blank one is a value too. */
    boolean isText() {
        JavaType type = Fields.unwrapped(field).getJavaType();
        return !field.isRepeated() && (type == JavaType.STRING || type == JavaType.BYTE_STRING || is("FieldMask"));
    }

    boolean isString() {
        return !field.isRepeated() && Fields.unwrapped(field).getJavaType() == JavaType.STRING;
    }

    /** Whether a cell may hold any JSON value, or else text. */
    boolean isFreeForm() {
        return is("Value");
    }

    /** Whether the text could be a cell of this column, judging only by numbers. */
    boolean admits(String text) {
        boolean isNumeric = !field.isRepeated() && (isInteger(field) || isReal(field));
        return !isNumeric || text.isBlank() || NullMarkers.isCommon(text) || NumberColumn.isNumber(text.strip());
    }

    boolean showsDecimalComma() {
        return numbers.showsComma();
    }

    /** Ends the first reading, or refuses the file. {@code impliesPoint} is whether its kind has a decimal point. */
    void decide(boolean impliesPoint) {
        numbers.decide(impliesPoint);
        times.decide();
        bytes.decide();
        isDecided = true;
    }

    /** Rewrites a value whose reading depends on the other rows, so that it means the same among the rejected ones. */
    String standalone(String text) {
        if (field.isRepeated()) {
            return text;
        }
        return isText() ? bytes.standalone(text) : numbers.standalone(text);
    }

    /** Reads a CSV cell. Returns null if it leaves the field unset. */
    @Nullable
    JsonNode readCell(String text, long line) {
        if (text.isBlank() && !isText()) {
            return null;
        }
        FieldDescriptor leaf = field.isRepeated() ? field : Fields.unwrapped(field);
        if (!leaf.isRepeated() && leaf.getJavaType() != JavaType.MESSAGE) {
            boolean isNull = is("NullValue") && text.equals("null");
            return isNull ? NullNode.instance : scalar(leaf, TextNode.valueOf(text), line, /* isWholeCell= */ true);
        }
        boolean isStringForm = is("Timestamp") || is("Duration") || is("FieldMask");
        if (isStringForm && !text.startsWith("{")) {
            return value(field, TextNode.valueOf(text), line);
        }
        if (!isFreeForm() && NullMarkers.isCommon(text)) {
            return null;
        }
        return member(field, structure(text, line), line);
    }

    /** Reads a member of a JSON object. Returns null if it leaves the field unset. */
    @Nullable
    JsonNode readMember(JsonNode json, long line) {
        return member(field, json, line);
    }

    /** Parses the cell of a list, a map or a message: as JSON if possible, and otherwise as a {@linkplain Literals literal}. */
    private JsonNode structure(String text, long line) {
        boolean isList = field.isRepeated() && !field.isMapField();
        boolean isPostgresArray = isList && text.startsWith("{");
        JsonNode json = isPostgresArray ? null : JsonTree.tryParse(text);
        if (json != null) {
            return json;
        }
        Cell cell = new Cell(line, name, text);
        if (isFreeForm()) {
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
            return Literals.parse(text, isList, literals);
        } catch (IllegalArgumentException e) {
            throw cell.rejection(e.getMessage() + ", accepted: JSON, such as " + (isList ? "[1, 2]" : "{\"id\": 1}"));
        }
    }

    /** Converts the value of a field, with all of its elements. Returns null if it leaves the field unset. */
    private @Nullable JsonNode member(FieldDescriptor target, JsonNode json, long line) {
        if (isMissing(target, json)) {
            return null;
        }
        if (target.isMapField() && json instanceof ObjectNode map) {
            map.properties().forEach(entry -> entry.setValue(element(mapValue(target), entry.getValue(), line)));
        } else if (target.isRepeated() && json instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                list.set(i, element(target, list.get(i), line));
            }
        }
        return target.isRepeated() ? json : value(target, json, line);
    }

    /** Null and pandas' NaN stand for a missing value, unless they are values of the field's type. */
    private static boolean isMissing(FieldDescriptor target, JsonNode json) {
        if (json.isNull()) {
            return target.isRepeated() || !Set.of("Value", "NullValue").contains(Fields.wellKnown(target));
        }
        return json.equals(JsonTree.NAN) && (target.isRepeated() || !isReal(target));
    }

    /** An element cannot be unset, so a missing one stays for the encoder to reject. */
    private JsonNode element(FieldDescriptor target, JsonNode json, long line) {
        JsonNode value = value(target, json, line);
        return value == null ? json : value;
    }

    /** Converts a single value. A well-known type that is written as an object is left to the encoder. */
    private @Nullable JsonNode value(FieldDescriptor target, JsonNode json, long line) {
        if (json instanceof ObjectNode object && target.getJavaType() == JavaType.MESSAGE) {
            return Fields.wellKnown(target).isEmpty() ? message(target, object, line) : json;
        }
        if (json.isContainerNode() || json.isNull()) {
            return json;
        }
        return scalar(Fields.unwrapped(target), json, line, /* isWholeCell= */ false);
    }

    private JsonNode message(FieldDescriptor target, ObjectNode object, long line) {
        ObjectNode message = object.objectNode();
        for (var entry : object.properties()) {
            FieldDescriptor inner = RequestEncoder.field(target.getMessageType(), entry.getKey());
            JsonNode value = inner == null ? entry.getValue() : member(inner, entry.getValue(), line);
            if (value != null) {
                message.set(entry.getKey(), value);
            }
        }
        return message;
    }

    /** Returns null for a null marker. {@code isWholeCell} is false for a value inside JSON or a literal. */
    private @Nullable JsonNode scalar(FieldDescriptor target, JsonNode json, long line, boolean isWholeCell) {
        String text = json.asText();
        String converted;
        if (target.getJavaType() == JavaType.STRING) {
            // DuckDB does not quote the strings in a list.
            boolean isText = isCsv && !json.isTextual() && (literals.hasBareText() || !json.equals(JsonTree.NAN));
            return isText ? TextNode.valueOf(text) : json;
        } else if (target.getJavaType() == JavaType.BYTE_STRING) {
            if (!json.isTextual()) {
                return json;
            }
            if (isDecided) {
                converted = bytes.read(text);
            } else {
                bytes.observe(new Cell(line, name, text));
                converted = text;
            }
        } else if (target.getJavaType() == JavaType.MESSAGE && !isTime(target)) {
            return json;
        } else {
            converted = token(target, new Cell(line, name, text.strip()), isWholeCell);
        }
        if (converted == null) {
            return null;
        }
        boolean isBareWord = json.isNumber() && !Character.isDigit(text.charAt(text.length() - 1)); // NaN needs quotes
        return converted.equals(text) && !isBareWord ? json : TextNode.valueOf(converted);
    }

    /** Reads a value that is not text. Returns null for a null marker. */
    private @Nullable String token(FieldDescriptor target, Cell cell, boolean isWholeCell) {
        String named = named(target, cell.text());
        if (named != null || NullMarkers.isCommon(cell.text())) {
            return named;
        }
        if (isTime(target)) {
            boolean isDuration = Fields.wellKnown(target).equals("Duration");
            if (!isDecided) {
                times.observe(cell, isDuration);
                return cell.text();
            }
            return isDuration ? times.readDuration(cell) : times.readTime(cell);
        }
        return isInteger(target) || isReal(target) ? number(target, cell, isWholeCell) : cell.text();
    }

    /** Returns the JSON mapping's name for a boolean, an enum value, NaN or infinity, and otherwise null. */
    private @Nullable String named(FieldDescriptor target, String text) {
        if (target.getJavaType() == JavaType.ENUM) {
            var constant = Fields.find(target.getEnumType().getValues(), text);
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
        if (!isDecided) {
            if (isWholeCell) {
                numbers.observe(cell, isInteger);
            }
            return cell.text();
        }
        String number = isWholeCell ? numbers.read(cell) : cell.text();
        if (!isInteger) {
            return number;
        }
        if (isWholeCell && (number.contains("e") || number.contains("E"))) {
            throw cell.rejection("scientific notation may have lost digits; write all of them");
        }
        boolean isNumber = RequestEncoder.isPlainNumber(number, true)
                || JSON_NUMBER.matcher(number).matches();
        return isNumber ? NumberColumn.integer(target, number, cell) : number;
    }

    private boolean is(String wellKnown) {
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
