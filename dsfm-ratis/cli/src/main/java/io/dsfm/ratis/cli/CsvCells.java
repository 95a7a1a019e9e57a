package io.dsfm.ratis.cli;

import static io.dsfm.ratis.cli.RowFile.require;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts CSV cells to the JSON form of their fields. A cell with two readings is an {@link IllegalArgumentException}.
 *
 * @param isCommaSeparated if so, the file is not from a locale in which a point separates thousands
 */
record CsvCells(FileLoad options, boolean isCommaSeparated) {
    /** What a spreadsheet leaves in place of a long number or a formula. */
    private static final Pattern DAMAGED = Pattern.compile("\\d([.,]\\d+)?E\\+\\d\\d|#N/A|#[A-Z/0]+[!?]|=\"\\w*\"");

    enum Decimal {
        POINT('.', ','),
        COMMA(',', '.');

        private final char mark;
        private final Pattern number;

        Decimal(char mark, char thousands) {
            this.mark = mark;
            number = Pattern.compile("[-+]?(?=.?\\d)(\\d*|[1-9]\\d{0,2}([" + thousands + "'’\\h]\\d{3}){1,9})([" + mark
                    + "]\\d+)?([eE][-+]?\\d+)?");
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        @Nullable
        String read(String text) {
            return number.matcher(text).matches()
                    ? text.replaceAll("[^-\\deE" + mark + "]", "").replace(mark, '.')
                    : null;
        }
    }

    void set(ObjectNode request, List<FieldDescriptor> path, String cell) {
        if (cell.isBlank() && !isText(path)) {
            return;
        }
        ObjectNode parent = request;
        for (int i = 0; i < path.size() - 1; i++) {
            parent = parent.withObjectProperty(path.get(i).getName());
        }
        String name = path.get(path.size() - 1).getName();
        try {
            parent.set(name, value(leaf(path), cell));
        } catch (IllegalArgumentException | DateTimeException e) {
            String why = e instanceof DateTimeException ? "not a time as YYYY-MM-DD hh:mm:ss" : e.getMessage();
            throw new IllegalArgumentException("field '%s' is '%.80s': %s".formatted(name, cell, why), e);
        }
    }

    /** Escapes a rejected cell for spreadsheets, without changing what it loads as. */
    static @Nullable String escape(List<FieldDescriptor> path, @Nullable String cell) {
        boolean isKept =
                cell == null || DAMAGED.matcher(cell).matches() || (!isText(path) && cell.matches("-[\\d.,]+|\\w.*"));
        return isKept ? cell : CsvRows.escape(CsvRows.unescape(cell));
    }

    /** Finds a name as it is, or else the only one that differs just in case, spaces, hyphens and underscores. */
    static <T extends GenericDescriptor> @Nullable T find(List<T> all, String name) {
        for (T each : all) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        String bare = name.replaceAll("[-_\\h\\v]", "");
        List<T> similar = all.stream()
                .filter(each -> each.getName().replace("_", "").equalsIgnoreCase(bare))
                .toList();
        return similar.size() == 1 ? similar.get(0) : null;
    }

    private static boolean isText(List<FieldDescriptor> path) {
        JavaType type =
                path.isEmpty() || leaf(path).isRepeated() ? null : leaf(path).getJavaType();
        return type == JavaType.STRING || type == JavaType.BYTE_STRING;
    }

    private static FieldDescriptor leaf(List<FieldDescriptor> path) {
        FieldDescriptor field = path.get(path.size() - 1);
        boolean isWrapper = field.getJavaType() == JavaType.MESSAGE
                && !field.isRepeated()
                && field.getMessageType().getFile().getName().equals("google/protobuf/wrappers.proto");
        return isWrapper ? field.getMessageType().findFieldByNumber(1) : field;
    }

    private JsonNode value(FieldDescriptor field, String cell) {
        String text = CsvRows.unescape(cell);
        if (field.isRepeated() || (field.getJavaType() == JavaType.MESSAGE && !RequestEncoder.isTimestamp(field))) {
            try {
                return RowFile.JSON.readTree(cell);
            } catch (JsonProcessingException e) {
                return TextNode.valueOf(text); // a Duration, say; otherwise the encoder names what the field accepts
            }
        }
        boolean mayBeDamaged = field.getJavaType() == JavaType.STRING && cell.compareTo(">") < 0; // spares most matches
        require(
                !mayBeDamaged || !DAMAGED.matcher(cell).matches(),
                "a spreadsheet has replaced the value; if this is the text, put an apostrophe before it");
        return TextNode.valueOf(
                switch (field.getJavaType()) {
                    case STRING -> text;
                    case INT, LONG -> number(text.strip(), true);
                    case FLOAT, DOUBLE -> number(text.strip(), false);
                    case BOOLEAN ->
                        switch (text.strip().toLowerCase(Locale.ROOT)) {
                            case "true", "yes", "1" -> "true";
                            case "false", "no", "0" -> "false";
                            default -> text;
                        };
                    case ENUM -> {
                        var constant = find(field.getEnumType().getValues(), text);
                        yield constant == null ? text.strip() : constant.getName();
                    }
                    case MESSAGE -> timestamp(text.strip());
                    case BYTE_STRING -> text.strip();
                });
    }

    private String number(String text, boolean isInteger) {
        Decimal decimal = options.decimal;
        boolean trustsPoint = !isInteger && (decimal == null ? isCommaSeparated : decimal == Decimal.POINT);
        if (RequestEncoder.isPlainNumber(text, trustsPoint) || text.equals("NaN") || text.endsWith("Infinity")) {
            return text;
        }
        String point = decimal == Decimal.COMMA ? null : Decimal.POINT.read(text);
        String comma = decimal == Decimal.POINT ? null : Decimal.COMMA.read(text);
        require(point != null || comma != null, "not a number, accepted: digits and separators, without a unit");
        require(!isInteger || !text.matches(".*[eE].*"), "scientific notation may have lost digits; write all of them");
        require(
                point == null || comma == null || point.equals(comma) || (trustsPoint && !text.contains(",")),
                "the separator may mark decimals or thousands; use --decimal point or --decimal comma");
        return point == null ? comma : point;
    }

    private String timestamp(String text) {
        String iso = text.length() == 10 ? text + "T00:00" : text.replace(' ', 'T');
        if (iso.endsWith("Z") || Math.max(iso.lastIndexOf('+'), iso.lastIndexOf('-')) > 10) {
            return iso;
        }
        LocalDateTime local = LocalDateTime.parse(iso);
        var zone = options.zone;
        require(zone != null, "the time zone is missing; add an offset, or use --time-zone, as in --time-zone UTC");
        require(zone.getRules().getTransition(local) == null, "the clocks change at that time; add an offset");
        return local.atZone(zone).toInstant().toString();
    }
}
