package io.dsfm.ratis.loader;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the times and durations in options, CSV cells and JSON Lines. It accepts only forms that have one reading, so
 * {@code 01/02/2026} is not a date.
 *
 * <p>Failure: {@link DateTimeException}. Unless that is a {@code DateTimeParseException}, its message is for the user.
 */
public final class TimeText {
    private static final Pattern TIME = Pattern.compile("""
            (?ix) (?<year>\\d{4}) [-/] (?<month>\\d\\d?) [-/] (?<day>\\d\\d?)
            (?: [T_,\\h]+ (?<hour>\\d\\d?)
                (?: : (?<minute>\\d\\d|\\d(?=:)) (?: : (?<second>\\d\\d?) (?: [.,] (?<fraction>\\d{0,9}+) 0*+ )? )?
                  | (?=\\h*[ap]m\\b) )
                (?: \\h* (?<half>[ap]m)\\b )? )?
            \\h* (?: (?<offset>[-+][\\d:]+) (?:\\h[a-z]{3,5})? | (?<zone>[a-z][^\\h\\[]*) )?
            (?: \\[ (?<region>.+) ] )?
            """);

    /** An interval of PostgreSQL or DuckDB, or a timedelta of pandas. The days and the clock each have their own sign. */
    private static final Pattern INTERVAL = Pattern.compile("(?=.)(?:(?<days>[-+]?\\d{1,7}) days?(?:,? |$))?"
            + "(?:(?<sign>[-+]?)(?<hours>\\d{1,8}):(?<minutes>[0-5]\\d):(?<seconds>[0-5]\\d(?:\\.\\d{1,9})?))?");

    private static final String NANO_ZEROS = "000000000";

    /** The text is a time, but neither it nor the caller has a zone. */
    public static final class NoZoneException extends DateTimeException {
        private static final long serialVersionUID = 1;

        NoZoneException() {
            super("it has no zone");
        }
    }

    private TimeText() {}

    /** Parses a time. {@code defaultZone} applies if the text has neither an offset nor a zone. */
    public static Instant parse(String text, @Nullable ZoneId defaultZone) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches()) {
            // Reorders the output of 'date -u'.
            String standard = text.replaceFirst("^(\\w+) (\\w+) +(\\d+) (\\S+) UTC (\\d+)$", "$1, $3 $2 $5 $4 GMT");
            return DateTimeFormatter.RFC_1123_DATE_TIME.parse(standard, Instant::from);
        }
        LocalDateTime local = LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "day"))
                .atTime(clock(parts));
        ZoneRules rules = zone(parts, defaultZone).getRules();
        List<ZoneOffset> offsets = rules.getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new DateTimeException("the clocks change at that time, so give an offset");
        }
        Instant time = local.toInstant(offsets.get(0));
        String name = parts.group("zone");
        if (name != null && name.matches("(?i)[CEMW]ET") && rules.isDaylightSavings(time)) {
            throw new DateTimeException(name + " may mean standard or summer time, so give an offset");
        }
        return time;
    }

    /** Parses an interval such as {@code 1 day 02:03:04.5}, or ISO 8601's {@code P1DT2H}. Months have no fixed length. */
    public static Duration parseDuration(String text) {
        Matcher parts = INTERVAL.matcher(text);
        if (!parts.matches()) {
            return Duration.parse(text);
        }
        Duration days = Duration.ofDays(number(parts, "days"));
        if (parts.group("hours") == null) {
            return days;
        }
        String clock = "PT" + parts.group("hours") + "H" + parts.group("minutes") + "M" + parts.group("seconds") + "S";
        return days.plus(Duration.parse(parts.group("sign") + clock));
    }

    /** Converts the digits after a second's decimal mark, if there are any, to nanoseconds. */
    public static int fractionNanos(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt((digits + NANO_ZEROS).substring(0, NANO_ZEROS.length()));
    }

    private static LocalTime clock(Matcher parts) {
        int hour = number(parts, "hour");
        if (parts.group("half") != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + (parts.group("half").equalsIgnoreCase("pm") ? 12 : 0);
        }
        int nanos = fractionNanos(parts.group("fraction"));
        return LocalTime.of(hour, number(parts, "minute"), number(parts, "second"), nanos);
    }

    private static ZoneId zone(Matcher parts, @Nullable ZoneId defaultZone) {
        String offset = parts.group("offset");
        if (offset != null) {
            // A hyphen may join a date and a clock time.
            if (parts.group("hour") == null && !offset.matches("\\+\\d\\d(:?\\d\\d)?")) {
                throw new DateTimeException(
                        "'" + offset + "' may be a clock time or an offset, so write YYYY-MM-DD hh:mm:ss");
            }
            boolean hasShortHour = offset.indexOf(':') == 2;
            return ZoneOffset.of(hasShortHour ? offset.charAt(0) + "0" + offset.substring(1) : offset);
        }
        String name = parts.group("zone") == null ? parts.group("region") : parts.group("zone");
        if (name != null) {
            return ZoneId.of(name.contains("/") ? name : name.toUpperCase(Locale.ROOT));
        }
        if (defaultZone == null) {
            throw new NoZoneException();
        }
        return defaultZone;
    }

    private static int number(Matcher parts, String name) {
        String digits = parts.group(name);
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
