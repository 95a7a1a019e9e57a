package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.config.SizeText;
import io.dsfm.ratis.stored.backup.ByteRate;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a rate, using the size syntax of the configuration. */
final class ByteRateConverter implements ITypeConverter<ByteRate> {

    /** At a lower rate, the node would time out the transfer. */
    private static final long LEAST = 64 << 10;

    @Override
    public ByteRate convert(String value) {
        long bytes = SizeText.parse(value);
        if (bytes != 0 && bytes < LEAST) {
            throw new TypeConversionException("found '" + value + "'; accepted: a size per second of at least "
                    + SizeText.format(LEAST) + ", such as 100MiB, or 0 for no limit");
        }
        return new ByteRate(bytes);
    }
}
