package io.dsfm.ratis.loader;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the numbers in CSV cells. One such as {@code 1.500} has two readings, and gets the usual decimal mark: a comma between
 * semicolons, and otherwise a point. Its column must confirm that mark.
 */
final class Numbers {
    /** From here on, a double cannot hold every integer. */
    private static final BigDecimal INEXACT = BigDecimal.valueOf(1L << 53);

    /** Thousands with a digit too few or too many would look like this, and so would a zero that was filled in. */
    private static final Pattern NEARLY_THOUSANDS = Pattern.compile("[-+]?([1-9]\\d{0,2}[.,](\\d{2}|\\d{4})|0[.,]00?)");

    /** Thousands that were cut short, or that lack a separator or their first digit. */
    private static final Pattern DAMAGED_THOUSANDS =
            Pattern.compile("[-+]?([1-9]\\d{0,2}[.,]\\d|\\d{4,}[.,]\\d{3}|0?[.,]000)");

    /** One in ten numbers with three decimals is shorter without its trailing zeros. This leaves room for chance. */
    private static final int CELLS_PER_SHORT_CELL = 50;

    /** The usual readings of an ambiguous cell. They differ in which typos could pass for their confirmation. */
    private enum Reading {
        /** {@code 1.799} is a fraction. Its writer may drop trailing zeros, as in {@code 1.75}. */
        FRACTION,
        /** So is {@code 1.500}. Its writer keeps trailing zeros, so {@code 10.00} may lack a digit. */
        PADDED_FRACTION,
        /** {@code 5.000} is the integer 5. */
        INTEGER,
        /** {@code 1,799} is 1799. Beside it, {@code 1.75} may have the wrong mark, but {@code 1,234.5} cannot. */
        THOUSANDS,
        /** {@code 1.500} is a fraction because of the file's format, unless other cells suggest thousands. */
        IMPLIED_POINT
    }

    enum Decimal {
        POINT('.', ','),
        COMMA(',', '.');

        private final char mark;
        private final char thousands;
        private final Pattern number;

        Decimal(char mark, char thousands) {
            this.mark = mark;
            this.thousands = thousands;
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
    /** Whether the format implies a point, but a spreadsheet with decimal commas can write it too. */
    private final boolean mayBeLocalized;

    private final Notations notations;
    private final Set<String> ambiguousColumns = new HashSet<>();
    /** The columns with an ambiguous cell that ends in a zero. */
    private final Set<String> paddedColumns = new HashSet<>();
    /** For each column of real numbers, the first cell other than 0 that has only digits. */
    private final Map<String, Cell> wholeNumbers = new HashMap<>();

    private boolean hasUsualMark;
    private boolean hasUnusualMark;

    Numbers(@Nullable Decimal chosen, Origin origin, Notations notations) {
        this.chosen = chosen;
        this.notations = notations;
        usual = origin == Origin.SEMICOLONS ? Decimal.COMMA : Decimal.POINT;
        impliesPoint = origin != Origin.SEMICOLONS && origin != Origin.TABS;
        mayBeLocalized = origin == Origin.COMMAS;
    }

    static boolean isNumberWithPoint(String text) {
        return Decimal.POINT.read(text) != null;
    }

    static boolean isNumber(String text) {
        return Decimal.POINT.read(text) != null || Decimal.COMMA.read(text) != null;
    }

    /** Returns the number as JSON has it. */
    String read(Cell cell, boolean isInteger) {
        String text = cell.text();
        if (RequestEncoder.isPlainNumber(text, chosen == Decimal.POINT)) {
            if (!isInteger && !text.equals("0")) {
                wholeNumbers.putIfAbsent(cell.column(), cell);
            }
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
        if (point != null && comma != null) {
            observeAmbiguous(cell, isInteger, readings);
            return usual == Decimal.POINT ? point : comma;
        }
        if (isInteger && usual == Decimal.POINT && point == null && text.contains(",")) { // "10,00" may lack a digit
            throw cell.rejection("accepted: an integer; a decimal comma needs --decimal comma");
        }
        Decimal mark = point == null ? Decimal.COMMA : Decimal.POINT;
        String number = mark == Decimal.POINT ? point : comma;
        boolean willBeRejected =
                isInteger && new BigDecimal(number).stripTrailingZeros().scale() > 0;
        if (!willBeRejected) {
            observeMark(cell, mark, readings);
        }
        return number;
    }

    private void observeAmbiguous(Cell cell, boolean isInteger, Supplier<Cell.Refusal> readings) {
        Reading reading;
        if (cell.text().indexOf(usual.thousands) >= 0) {
            reading = Reading.THOUSANDS;
        } else if (isInteger) {
            reading = Reading.INTEGER;
        } else if (impliesPoint) {
            reading = Reading.IMPLIED_POINT;
            if (cell.text().endsWith("0")) {
                paddedColumns.add(cell.column());
            }
        } else {
            reading = cell.text().endsWith("0") ? Reading.PADDED_FRACTION : Reading.FRACTION;
        }
        ambiguousColumns.add(cell.column());
        notations.of(usual, cell.column()).assume(readings);
        Evidence evidence = notations.of(reading, cell.column());
        if (reading == Reading.PADDED_FRACTION && cell.text().endsWith("000")) {
            evidence.doubtStrongly(readings);
        } else {
            evidence.doubt(readings);
        }
    }

    /** Observes a cell that is a number with only one of the marks. */
    private void observeMark(Cell cell, Decimal mark, Supplier<Cell.Refusal> readings) {
        String column = cell.column();
        notations
                .of(mark == Decimal.POINT ? Decimal.COMMA : Decimal.POINT, column)
                .contradict(cell);
        boolean hasThousands = cell.text().indexOf(mark.thousands) >= 0;
        if (hasThousands) { // beside 1,234.5, the cell 10,00 is more likely a typo than 10
            notations.of(mark, column).assume(readings);
        }
        hasUsualMark |= mark == usual;
        if (mark != usual) {
            hasUnusualMark = true;
        } else if (hasThousands) {
            for (Reading reading : Reading.values()) {
                notations.of(reading, column).confirm();
            }
        } else {
            observeFraction(cell.text(), column);
        }
    }

    /** Observes a number that has the usual decimal mark and no thousands separator. */
    private void observeFraction(String text, String column) {
        String option = "--decimal " + usual;
        Evidence fraction = notations.of(Reading.FRACTION, column);
        Evidence paddedFraction = notations.of(Reading.PADDED_FRACTION, column);
        Evidence thousands = notations.of(Reading.THOUSANDS, column);
        notations.of(Reading.IMPLIED_POINT, column).confirm();
        thousands.hint(option);
        if (NEARLY_THOUSANDS.matcher(text).matches()) {
            fraction.support(option, CELLS_PER_SHORT_CELL);
            paddedFraction.hint(option);
        } else if (DAMAGED_THOUSANDS.matcher(text).matches()) {
            fraction.support(option, CELLS_PER_SHORT_CELL);
            paddedFraction.support(option, CELLS_PER_SHORT_CELL);
        } else {
            fraction.confirm();
            paddedFraction.confirm();
            thousands.support(option, 1);
        }
        if (text.endsWith(usual.mark + "000")) { // a writer of 5.000 gives every integer three decimals
            notations.of(Reading.INTEGER, column).support(option, CELLS_PER_SHORT_CELL);
        }
    }

    /** Adds the evidence that only the whole file gives. */
    void onEnd() {
        for (String column : ambiguousColumns) {
            if (hasUnusualMark) {
                for (Reading reading : Reading.values()) {
                    notations.of(reading, column).dispute();
                }
            } else {
                settleImpliedPoint(column);
            }
        }
    }

    private void settleImpliedPoint(String column) {
        Evidence isFraction = notations.of(Reading.IMPLIED_POINT, column);
        Cell whole = wholeNumbers.get(column);
        if (hasUsualMark || !mayBeLocalized) {
            isFraction.confirm();
        } else if (whole != null && paddedColumns.contains(column)) {
            isFraction.contradict(whole); // a writer of 1.500 for 1.5 would write 750.000 for 750
        } else {
            isFraction.presume("--decimal point");
        }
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
