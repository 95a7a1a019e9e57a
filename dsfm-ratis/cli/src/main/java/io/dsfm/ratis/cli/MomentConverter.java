package io.dsfm.ratis.cli;

import io.dsfm.ratis.node.backup.RestorePoint;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a sequence, or a time with a zone. */
final class MomentConverter implements ITypeConverter<RestorePoint> {

    private static final Pattern TIME = Pattern.compile(
            "(?i)(\\d{4})[-/](\\d\\d?)[-/](\\d\\d?)(?:[T_, ]+(\\d\\d?)(:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?| ?(?=[ap]m\\b)) ?([ap]m\\b)?)? *(\\S*?)(?:\\[.+])?");

    @Override
    public RestorePoint convert(String value) {
        String text = value.replaceAll("\\h+", " ").strip();
        if (text.matches("[1-9][0-9]{0,17}")) {
            return new RestorePoint(Long.parseLong(text), Long.MAX_VALUE);
        }
        try {
            return new RestorePoint(Long.MAX_VALUE, ChronoUnit.NANOS.between(Instant.EPOCH, parse(text)));
        } catch (DateTimeException | ArithmeticException e) {
            throw new TypeConversionException(
                    "found '" + value + "'" + (e instanceof DateTimeParseException ? "" : " (" + e.getMessage() + ")")
                            + "; accepted: a sequence from 1, or a time with a zone, such as 2026-12-24T18:00:00Z, '2026-12-24 19:00 +01:00' or '2026-12-24 19:00 Europe/Berlin'");
        }
    }

    private static Instant parse(String text) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches()) {
            // Reorders the output of 'date -u'.
            String standard = text.replaceFirst("^(\\w+) (\\w+) (\\d+) (\\S+) UTC (\\d+)$", "$1, $3 $2 $5 $4 GMT");
            return DateTimeFormatter.RFC_1123_DATE_TIME.parse(standard, Instant::from);
        }
        LocalDateTime local = LocalDate.of(
                        Integer.parseInt(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Integer.parseInt(parts.group(3)))
                .atStartOfDay();
        if (parts.group(4) != null) {
            int hour = Integer.parseInt(parts.group(4));
            if (parts.group(6) != null) {
                hour = (int) ChronoField.CLOCK_HOUR_OF_AMPM.checkValidValue(hour) % 12
                        + (parts.group(6).equalsIgnoreCase("pm") ? 12 : 0);
            }
            String rest = parts.group(5).isBlank() ? ":00" : parts.group(5).replace(',', '.');
            local = local.with(LocalTime.parse("00" + rest).withHour(hour));
        }
        String zone = parts.group(7);
        if (zone.isEmpty()) {
            throw new DateTimeException("it has no zone");
        }
        List<ZoneOffset> offsets = ZoneId.of(zone.contains("/") ? zone : zone.toUpperCase(Locale.ROOT))
                .getRules()
                .getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new DateTimeException("the clocks changed at that time, so give an offset");
        }
        return local.toInstant(offsets.get(0));
    }
}
