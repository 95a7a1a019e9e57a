package io.dsfm.demo.lobster;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a CSV line of numbers in the dialects that common programs write: separated by commas, semicolons or tabs;
 * quoted or not; with a decimal comma if the separator is not a comma; integers written with decimals or an exponent.
 */
final class CsvLine {

    private static final char QUOTE = '"';
    /** No valid field is longer, and the limit bounds the cost of parsing. */
    private static final int NUMBER_CHARACTERS_MAX = 48;

    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d+(\\.\\d*)?([eE][+-]?\\d{1,2})?");
    /** The commas could be decimal commas or thousands separators. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?\\d{1,3}(,\\d{3})+");

    private CsvLine() {}

    static char separator(String line) {
        if (line.indexOf(';') >= 0) {
            return ';';
        }
        return line.indexOf('\t') >= 0 ? '\t' : ',';
    }

    /** Splits a line into fields, and strips quotes and surrounding whitespace. */
    static String[] split(String line, char separator) {
        List<String> fields = new ArrayList<>();
        boolean isQuoted = false;
        int start = 0;
        for (int at = 0; at < line.length(); at++) {
            char character = line.charAt(at);
            if (character == QUOTE) {
                isQuoted = !isQuoted;
            } else if (character == separator && !isQuoted) {
                fields.add(field(line, start, at));
                start = at + 1;
            }
        }
        fields.add(field(line, start, line.length()));
        return fields.toArray(String[]::new);
    }

    private static String field(String line, int start, int end) {
        String field = line.substring(start, end).strip();
        boolean isQuoted = field.length() > 1 && field.charAt(0) == QUOTE && field.charAt(field.length() - 1) == QUOTE;
        return isQuoted ? field.substring(1, field.length() - 1).strip() : field;
    }

    /** Whether the fields are default column names: consecutive numbers starting at 0 or 1. */
    static boolean isNumbering(String[] fields) {
        int first = fields[0].equals("0") ? 0 : 1;
        for (int i = 0; i < fields.length; i++) {
            if (!fields[i].equals(Integer.toString(first + i))) {
                return false;
            }
        }
        return fields.length > 2;
    }

    /** Parses a field, or returns null if it is not a number. */
    static @Nullable BigDecimal decimal(String field, char separator) {
        String number = field;
        if (separator != ',' && field.indexOf(',') >= 0) {
            if (AMBIGUOUS.matcher(field).matches()) {
                return null;
            }
            number = field.replace(',', '.');
        }
        return number.length() <= NUMBER_CHARACTERS_MAX
                        && NUMBER.matcher(number).matches()
                ? new BigDecimal(number)
                : null;
    }
}
