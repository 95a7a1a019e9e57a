package io.dsfm.ratis.loader;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the numbers in CSV cells, of which one such as {@code 1.500} has two readings. */
final class Numbers {
    /** From here on, a double cannot hold every integer. */
    private static final BigDecimal INEXACT = BigDecimal.valueOf(1L << 53);

    enum Decimal {
        POINT('.', ','),
        COMMA(',', '.');

        private final char mark;
        private final Pattern number;

        Decimal(char mark, char thousands) {
            this.mark = mark;
            // A sign, digits that may be grouped in threes, a fraction, and an exponent.
            number = Pattern.compile("[-+]?(?=.?\\d)(\\d{0,400}|[1-9]\\d{0,2}(?<group>[" + thousands
                    + "'’\\h])\\d{3}(\\k<group>\\d{3}){0,8})([" + mark + "]\\d{1,400})?([eE][-+]?\\d{1,3})?");
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the number as JSON has it, or null if the text is not a number with this mark. */
        private @Nullable String read(String text) {
            if (!number.matcher(text).matches()) {
                return null;
            }
            StringBuilder plain = new StringBuilder();
            for (int i = 0; i < text.length(); i++) {
                char next = text.charAt(i);
                if (next == mark) {
                    plain.append(i == 0 || !Character.isDigit(text.charAt(i - 1)) ? "0." : ".");
                } else if (next == '-' || Character.isLetterOrDigit(next)) {
                    plain.append(next);
                }
            }
            return plain.toString();
        }
    }

    private final @Nullable Decimal chosen;
    private final Decimal usual;
    private final boolean impliesPoint;
    private final Notations notations;

    Numbers(@Nullable Decimal chosen, Origin origin, Notations notations) {
        this.chosen = chosen;
        this.notations = notations;
        usual = origin == Origin.SEMICOLONS ? Decimal.COMMA : Decimal.POINT;
        impliesPoint = origin != Origin.SEMICOLONS && origin != Origin.TABS;
    }

    static boolean isNumber(String text) {
        return Decimal.POINT.read(text) != null || Decimal.COMMA.read(text) != null;
    }

    /** Returns the number as JSON has it. */
    String read(Cell cell, boolean isInteger) {
        String text = cell.text();
        if (RequestEncoder.isPlainNumber(text, chosen == Decimal.POINT)) {
            return text;
        }
        String point = chosen == Decimal.COMMA ? null : Decimal.POINT.read(text);
        String comma = chosen == Decimal.POINT ? null : Decimal.COMMA.read(text);
        if (point == null && comma == null) {
            throw cell.rejection("not a number, accepted: digits and separators, without a unit"
                    + (chosen == null ? "" : ", and with a decimal " + chosen));
        }
        if (chosen != null || Objects.equals(point, comma)) {
            return point == null ? comma : point;
        }
        Supplier<Cell.Refusal> readings = () -> cell.ambiguity(
                Objects.toString(point, "a typo") + " (--decimal point)",
                Objects.toString(comma, "a typo") + " (--decimal comma)");
        boolean hasTwoReadings = point != null && comma != null;
        if (hasTwoReadings && (isInteger || text.indexOf(usual.mark) < 0)) {
            throw readings.get();
        }
        if (isInteger && usual == Decimal.POINT && point == null && text.contains(",")) { // "10,00" may lack a digit
            throw cell.rejection("accepted: an integer; a decimal comma needs --decimal comma");
        }
        Decimal onlyMark = point == null ? Decimal.COMMA : Decimal.POINT;
        Decimal mark = hasTwoReadings ? usual : onlyMark;
        String number = mark == Decimal.POINT ? point : comma;
        boolean willBeRejected =
                isInteger && new BigDecimal(number).stripTrailingZeros().scale() > 0;
        if (!willBeRejected) {
            // An implied point is a claim about the whole file, so a decimal comma in any column contradicts it.
            notations.record(impliesPoint ? "" : cell.column(), cell, mark, impliesPoint || !hasTwoReadings, readings);
        }
        return number;
    }

    /** Returns a number in JSON's syntax as the digits of an integer. The encoder checks the field's range. */
    static String integer(String number, Cell cell) {
        if (RequestEncoder.isPlainNumber(number, false) && !number.startsWith("0") && !number.startsWith("-0")) {
            return number;
        }
        BigDecimal value = new BigDecimal(number);
        boolean wasDouble =
                number.endsWith(".0") || number.contains("e+") || (number.contains(".") && value.scale() <= 0);
        if (wasDouble && value.abs().compareTo(INEXACT) >= 0) {
            throw cell.rejection("a floating-point number of this size may have lost digits; export it as an integer");
        }
        if (value.stripTrailingZeros().scale() > 0) {
            throw cell.rejection("accepted: an integer");
        }
        return value.toBigInteger().toString();
    }
}
