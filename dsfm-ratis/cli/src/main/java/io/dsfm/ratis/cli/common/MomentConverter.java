package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.loader.TimeText;
import io.dsfm.ratis.stored.backup.RestorePoint;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a sequence, or a time with a zone. */
public final class MomentConverter implements ITypeConverter<RestorePoint> {

    @Override
    public RestorePoint convert(String value) {
        String text = value.replaceAll("\\h+", " ").strip();
        if (text.matches("[1-9][0-9]{0,17}")) {
            return new RestorePoint(Long.parseLong(text), Long.MAX_VALUE);
        }
        try {
            return new RestorePoint(
                    Long.MAX_VALUE, ChronoUnit.NANOS.between(Instant.EPOCH, TimeText.parse(text, null)));
        } catch (DateTimeException | ArithmeticException e) {
            throw new TypeConversionException(
                    "found '" + value + "'" + (e instanceof DateTimeParseException ? "" : " (" + e.getMessage() + ")")
                            + "; accepted: a sequence from 1, or a time with a zone, such as 2026-12-24T18:00:00Z, '2026-12-24 19:00 +01:00' or '2026-12-24 19:00 Europe/Berlin'");
        }
    }
}
