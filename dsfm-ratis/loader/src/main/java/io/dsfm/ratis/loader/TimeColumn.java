package io.dsfm.ratis.loader;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the times and durations of one column. Numbers need a unit, unless they can only be the epoch milliseconds that
 * pandas writes.
 */
final class TimeColumn {
    private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");
    private static final Pattern SECONDS = Pattern.compile("[-+]?[\\d.]+s");

    /** A date and a clock without separators, as in 202607011200. */
    private static final Pattern COMPACT =
            Pattern.compile("(19|20)\\d\\d(0[1-9]|1[0-2])[0-3]\\d[0-2]\\d([0-5]\\d){1,2}");

    // As milliseconds since 1970, these are the years 1973 and 5138, which the other units come nowhere near.
    private static final double MILLIS_MIN = 1e11;
    private static final double MILLIS_END = 1e14;

    // As seconds since 1970, these are the years 2001 and 2096.
    private static final double SECONDS_MIN = 1e9;
    private static final double SECONDS_END = 4e9;

    enum Unit {
        SECONDS(0),
        MILLIS(3),
        MICROS(6),
        NANOS(9);

        private final int decimals;

        Unit(int decimals) {
            this.decimals = decimals;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final @Nullable ZoneId zone;
    private @Nullable Unit unit;
    private @Nullable Cell firstWithoutZone;
    private @Nullable Cell firstNumber;
    private @Nullable Cell firstOfOtherUnit;
    private boolean hasMillis;

    TimeColumn(@Nullable ZoneId zone, @Nullable Unit unit) {
        this.zone = zone;
        this.unit = unit;
    }

    void observe(Cell cell, boolean isDuration) {
        if (isNumber(cell)) {
            observeNumber(cell, isDuration);
        } else if (!isDuration && zone == null) {
            observeZone(cell);
        }
    }

    private void observeZone(Cell cell) {
        if (firstWithoutZone != null || surelyHasZone(cell.text())) {
            return;
        }
        try {
            TimeText.parse(cell.text(), null);
        } catch (TimeText.NoZoneException e) {
            firstWithoutZone = cell;
        } catch (DateTimeException e) {
            // The row is rejected when its turn comes.
        }
    }

    /** Spares the parsing of most times. */
    private static boolean surelyHasZone(String text) {
        return text.endsWith("Z") || text.contains("+") || text.lastIndexOf('-') > "YYYY-MM-DD".length();
    }

    private void observeNumber(Cell cell, boolean isDuration) {
        double size = Math.abs(Double.parseDouble(cell.text()));
        boolean mayBeSeconds = size >= SECONDS_MIN && size < SECONDS_END;
        boolean mayHaveOtherUnit = isDuration || mayBeSeconds || size >= MILLIS_END;
        if (mayHaveOtherUnit && firstOfOtherUnit == null) {
            firstOfOtherUnit = cell;
        }
        hasMillis |= size >= MILLIS_MIN && !COMPACT.matcher(cell.text()).matches();
        firstNumber = firstNumber == null ? cell : firstNumber;
    }

    /** Chooses the unit, or refuses the file. */
    void decide() {
        if (firstWithoutZone != null) {
            throw firstWithoutZone.refusal(
                    "the time has no zone; add an offset, or use --time-zone, as in --time-zone UTC");
        }
        if (unit == null && firstNumber != null) {
            if (firstOfOtherUnit != null || !hasMillis) {
                Cell doubtful = firstOfOtherUnit == null ? firstNumber : firstOfOtherUnit;
                throw doubtful.refusal("the number has no unit; if it is a duration or counts from 1970,"
                        + " use --time-unit seconds, millis, micros or nanos");
            }
            if (zone != null && !zone.normalized().equals(ZoneOffset.UTC)) {
                throw firstNumber.refusal(
                        "a number counts from 1970 in UTC, so --time-zone does not apply; export local"
                                + " times as text, as with pandas' date_format='iso', or confirm UTC with --time-unit millis");
            }
            unit = Unit.MILLIS;
        }
    }

    /** Returns the time as Protobuf's JSON mapping has it. */
    String readTime(Cell cell) {
        Instant time;
        try {
            time = isNumber(cell) ? Instant.EPOCH.plus(amount(cell)) : TimeText.parse(cell.text(), zone);
        } catch (DateTimeParseException e) {
            throw cell.rejection("not a time as YYYY-MM-DD hh:mm:ss");
        } catch (DateTimeException | ArithmeticException e) {
            throw cell.rejection("not a time: " + e.getMessage());
        }
        if (time.isBefore(FIRST) || time.isAfter(LAST)) {
            throw cell.rejection("accepted: a time in the years 1 to 9999");
        }
        return time.toString();
    }

    /** Returns the duration as Protobuf's JSON mapping has it. */
    String readDuration(Cell cell) {
        if (SECONDS.matcher(cell.text()).matches()) {
            return cell.text();
        }
        try {
            Duration duration = isNumber(cell) ? amount(cell) : TimeText.parseDuration(cell.text());
            BigDecimal seconds = BigDecimal.valueOf(duration.getSeconds())
                    .add(BigDecimal.valueOf(duration.getNano(), Unit.NANOS.decimals));
            return seconds.toPlainString() + "s";
        } catch (DateTimeException | ArithmeticException e) {
            throw cell.rejection("not a duration, accepted: 1.5s, 02:03:04, 1 day 02:03:04 or P1DT2H, without months");
        }
    }

    private Duration amount(Cell cell) {
        BigDecimal seconds = new BigDecimal(cell.text()).movePointLeft(unit.decimals);
        BigDecimal fraction = seconds.remainder(BigDecimal.ONE);
        return Duration.ofSeconds(
                seconds.subtract(fraction).longValueExact(),
                fraction.movePointRight(Unit.NANOS.decimals).longValueExact());
    }

    private static boolean isNumber(Cell cell) {
        return RequestEncoder.isPlainNumber(cell.text(), true);
    }
}
