package io.dsfm.ratis.loader;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the times and durations in cells. Numbers need a unit, unless they can only be the epoch milliseconds that
 * pandas writes.
 */
final class Times {
    private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");
    private static final Pattern SECONDS = Pattern.compile("[-+]?[\\d.]+s");
    private static final Pattern DATE_WITH_OFFSET = Pattern.compile("[-/\\d]++\\h*+\\+");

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
    private final @Nullable Unit chosen;
    private final Notations notations;

    Times(@Nullable ZoneId zone, @Nullable Unit chosen, Notations notations) {
        this.zone = zone;
        this.chosen = chosen;
        this.notations = notations;
    }

    /** Returns the time as Protobuf's JSON mapping has it. */
    String readTime(Cell cell) {
        Instant time;
        try {
            time = isNumber(cell)
                    ? Instant.EPOCH.plus(amount(cell, unit(cell, /* isDuration= */ false)))
                    : TimeText.parse(cell.text(), zone);
        } catch (TimeText.NoZoneException e) {
            throw cell.ambiguity("UTC (--time-zone UTC)", "a local time (such as --time-zone Europe/Berlin)");
        } catch (DateTimeParseException e) {
            throw cell.rejection("not a time as YYYY-MM-DD hh:mm:ss");
        } catch (DateTimeException | ArithmeticException e) {
            throw cell.rejection("not a time: " + e.getMessage());
        }
        if (time.isBefore(FIRST) || time.isAfter(LAST)) {
            throw cell.rejection("accepted: a time in the years 1 to 9999");
        }
        if (DATE_WITH_OFFSET.matcher(cell.text()).lookingAt()) {
            notations.onLooseRow();
        }
        return time.toString();
    }

    /** Returns the duration as Protobuf's JSON mapping has it. */
    String readDuration(Cell cell) {
        if (SECONDS.matcher(cell.text()).matches()) {
            return cell.text();
        }
        try {
            Duration duration = isNumber(cell)
                    ? amount(cell, unit(cell, /* isDuration= */ true))
                    : TimeText.parseDuration(cell.text());
            BigDecimal seconds = BigDecimal.valueOf(duration.getSeconds())
                    .add(BigDecimal.valueOf(duration.getNano(), Unit.NANOS.decimals));
            return seconds.toPlainString() + "s";
        } catch (DateTimeException | ArithmeticException e) {
            throw cell.rejection("not a duration, accepted: 1.5s, 02:03:04, 1 day 02:03:04 or P1DT2H, without months");
        }
    }

    private Unit unit(Cell cell, boolean isDuration) {
        if (chosen != null) {
            return chosen;
        }
        Supplier<Cell.Refusal> readings = () ->
                cell.ambiguity("seconds (--time-unit seconds)", "a smaller unit (--time-unit millis, micros or nanos)");
        double size = Math.abs(Double.parseDouble(cell.text()));
        boolean isCertain = size >= MILLIS_MIN && !COMPACT.matcher(cell.text()).matches();
        boolean mayBeSeconds = size >= SECONDS_MIN && size < SECONDS_END;
        boolean mayBeNear1970 = !mayBeSeconds && size % 1000 == 0;
        if (isDuration || size >= MILLIS_END || !(isCertain || mayBeNear1970)) {
            throw readings.get();
        }
        if (zone != null && !zone.normalized().equals(ZoneOffset.UTC)) {
            throw cell.refusal("a number counts from 1970 in UTC, so --time-zone does not apply; export local"
                    + " times as text, as with pandas' date_format='iso', or confirm UTC with --time-unit millis");
        }
        Evidence isMillis = notations.of(Unit.MILLIS, cell.column());
        if (isCertain) {
            isMillis.confirm();
        } else {
            isMillis.doubt(readings);
        }
        return Unit.MILLIS;
    }

    private static Duration amount(Cell cell, Unit unit) {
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
