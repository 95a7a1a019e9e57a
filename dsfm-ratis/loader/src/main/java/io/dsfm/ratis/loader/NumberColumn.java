package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the numbers of one CSV column. A cell such as {@code 1.500} has two readings, so it gets the decimal mark that
 * the column's other cells show.
 */
final class NumberColumn {
    /** From here on, a double cannot hold every integer. */
    private static final BigDecimal INEXACT = BigDecimal.valueOf(1L << 53);

    /** Any integer field holds this many digits. */
    private static final int SAFE_DIGITS = 9;

    enum Decimal {
        POINT('.', ','),
        COMMA(',', '.');

        private final char mark;
        private final Pattern number;

        Decimal(char mark, char thousands) {
            this.mark = mark;
            // A sign, digits that may be grouped in threes, a fraction, and an exponent.
            number = Pattern.compile("[-+]?(?=.?\\d)(\\d{0,400}|[1-9]\\d{0,2}([" + thousands + "'’\\h]\\d{3}){1,9})(["
                    + mark + "]\\d{1,400})?([eE][-+]?\\d{1,3})?");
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

    private final Set<Decimal> shown = EnumSet.noneOf(Decimal.class);

    private @Nullable Cell firstDoubtful;

    /** Whether the cells with two readings could all be fractions with a decimal point. */
    private boolean mayBeFractions = true;

    /** Null if no cell has two readings. */
    private @Nullable Decimal decimal;

    NumberColumn(@Nullable Decimal chosen) {
        decimal = chosen;
    }

    static boolean isNumber(String text) {
        return Decimal.POINT.read(text) != null || Decimal.COMMA.read(text) != null;
    }

    void observe(Cell cell, boolean isInteger) {
        String text = cell.text();
        // Spares most cells the patterns. A point before exactly three digits may separate thousands.
        boolean hasThreeDecimals = text.length() > 4 && text.charAt(text.length() - 4) == '.';
        boolean tellsNothingNew =
                !hasThreeDecimals && RequestEncoder.isPlainNumber(text, shown.contains(Decimal.POINT));
        if (decimal != null || tellsNothingNew) {
            return;
        }
        String point = Decimal.POINT.read(text);
        String comma = Decimal.COMMA.read(text);
        boolean hasOneReading = (point == null) != (comma == null);
        if (hasOneReading) {
            shown.add(point == null ? Decimal.COMMA : Decimal.POINT);
        } else if (point != null && !point.equals(comma)) {
            firstDoubtful = firstDoubtful == null ? cell : firstDoubtful;
            mayBeFractions &= !isInteger && !text.contains(",");
        }
    }

    /** Whether a cell can only be read with a decimal comma. */
    boolean showsComma() {
        return shown.contains(Decimal.COMMA);
    }

    /** Chooses the mark, or refuses the file. {@code impliesPoint} decides if no cell of this column shows a mark. */
    void decide(boolean impliesPoint) {
        if (firstDoubtful == null) {
            return;
        }
        Set<Decimal> marks = shown.isEmpty() && mayBeFractions && impliesPoint ? Set.of(Decimal.POINT) : shown;
        if (marks.size() != 1) {
            throw firstDoubtful.refusal(
                    "the separator may mark decimals or thousands; use --decimal point or --decimal comma");
        }
        decimal = marks.iterator().next();
    }

    /** Returns the number as JSON has it. */
    String read(Cell cell) {
        String text = cell.text();
        if (RequestEncoder.isPlainNumber(text, decimal != Decimal.COMMA)) {
            return text;
        }
        String number = decimal == null ? readEither(text) : decimal.read(text);
        if (number == null) {
            throw cell.rejection("not a number, accepted: digits and separators, without a unit"
                    + (decimal == null ? "" : ", and with a decimal " + decimal));
        }
        return number;
    }

    /** No cell of the column has two readings, so any mark that fits is right. */
    private static @Nullable String readEither(String text) {
        String number = Decimal.POINT.read(text);
        return number == null ? Decimal.COMMA.read(text) : number;
    }

    /** Removes the points that separate thousands, which a file without the other rows would not show. */
    String standalone(String text) {
        return decimal == Decimal.COMMA && decimal.read(text.strip()) != null ? text.replace(".", "") : text;
    }

    /** Returns a number in JSON's syntax as the digits of an integer that the field can hold. */
    static String integer(FieldDescriptor field, String number, Cell cell) {
        if (number.length() <= SAFE_DIGITS && !number.startsWith("-") && RequestEncoder.isPlainNumber(number, false)) {
            return number;
        }
        BigDecimal value = new BigDecimal(number);
        boolean wasDouble =
                number.endsWith(".0") || number.contains("e+") || (number.contains(".") && value.scale() <= 0);
        if (wasDouble && value.abs().compareTo(INEXACT) >= 0) {
            throw cell.rejection("a floating-point number of this size may have lost digits; export it as an integer");
        }
        boolean isUnsigned = switch (field.getType()) {
            case UINT32, FIXED32, UINT64, FIXED64 -> true;
            default -> false;
        };
        int bits = (field.getJavaType() == JavaType.LONG ? Long.SIZE : Integer.SIZE) - (isUnsigned ? 0 : 1);
        BigInteger whole = value.toBigInteger();
        boolean hasFraction = value.stripTrailingZeros().scale() > 0;
        boolean isOutOfRange = whole.bitLength() > bits || (isUnsigned && whole.signum() < 0);
        if (hasFraction || isOutOfRange) {
            BigInteger max = BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE);
            BigInteger min = isUnsigned ? BigInteger.ZERO : max.negate().subtract(BigInteger.ONE);
            throw cell.rejection("accepted: an integer from " + min + " to " + max);
        }
        return whole.toString();
    }
}
