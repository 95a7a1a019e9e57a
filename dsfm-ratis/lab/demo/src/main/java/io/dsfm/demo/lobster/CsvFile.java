package io.dsfm.demo.lobster;

import io.dsfm.ratis.config.EncodedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Streams a CSV file of numbers, including one that was re-saved by a spreadsheet or a statistics program (see
 * {@link CsvLine}). Header lines and empty lines are skipped.
 *
 * <p>Failure: an {@link IOException} whose message starts with the file name and line number.
 */
final class CsvFile implements AutoCloseable {

    /** A title line and a line of column names. */
    private static final int HEADINGS_MAX = 2;

    private static final int SHOWN_CHARACTERS = 80;

    private final Path file;
    private final BufferedReader reader;
    private char separator;
    private String[] fields = {};
    private long line;

    CsvFile(Path file) throws IOException {
        this.file = file;
        InputStream bytes = Files.newInputStream(file);
        try {
            this.reader = EncodedText.reader(bytes, StandardCharsets.UTF_8);
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /** Advances to the next line, and returns false at the end of the file. */
    boolean next() throws IOException {
        boolean isFirst = fields.length == 0;
        int headings = 0;
        for (String text = readLine(); text != null; text = readLine()) {
            if (isFirst) {
                separator = CsvLine.separator(text);
            }
            String[] found = CsvLine.split(text, separator);
            if (Arrays.stream(found).allMatch(String::isEmpty)) {
                continue;
            }
            boolean isHeading = isFirst
                    && (CsvLine.isNumbering(found)
                            || Arrays.stream(found).allMatch(field -> CsvLine.decimal(field, separator) == null));
            if (isHeading) {
                headings++;
            }
            if (!isHeading || headings > HEADINGS_MAX) {
                fields = found;
                return true;
            }
        }
        return false;
    }

    private @Nullable String readLine() throws IOException {
        line++;
        try {
            return reader.readLine();
        } catch (IOException e) {
            throw new IOException(file + ":" + line + ": cannot be read: " + e.getMessage(), e);
        }
    }

    int fieldCount() {
        return fields.length;
    }

    String text(int field) {
        return fields[field];
    }

    /** Returns a field's value, or null if it is not a number. */
    @Nullable
    BigDecimal decimal(int field) {
        return CsvLine.decimal(fields[field], separator);
    }

    /** Returns a field's value, which must be an integer in the given range. */
    long number(int field, String name, long min, long max) throws IOException {
        long value;
        try {
            value = Long.parseLong(fields[field]);
        } catch (NumberFormatException e) {
            value = wholeNumber(field, name);
        }
        if (value < min || value > max) {
            throw invalid(name, fields[field], min + " to " + max);
        }
        return value;
    }

    private long wholeNumber(int field, String name) throws IOException {
        BigDecimal decimal = decimal(field);
        try {
            if (decimal != null) {
                return decimal.longValueExact();
            }
        } catch (ArithmeticException e) {
            // a fraction, or out of range: rejected below
        }
        throw invalid(name, fields[field], "a whole number");
    }

    IOException empty() {
        return new IOException(file + ": the file is empty, or has only headings and blank lines");
    }

    /** Returns the exception for an invalid value on the current line. */
    IOException invalid(String name, Object found, String accepted) {
        String shown = found.toString().replaceAll("\\p{Cntrl}", "?"); // the file may be binary
        return new IOException(file + ":" + line + ": not accepted: " + name + "='"
                + (shown.length() > SHOWN_CHARACTERS ? shown.substring(0, SHOWN_CHARACTERS) + "..." : shown)
                + "', accepted: " + accepted);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
