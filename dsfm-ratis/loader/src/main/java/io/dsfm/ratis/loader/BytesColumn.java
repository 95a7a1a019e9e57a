package io.dsfm.ratis.loader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bytes of one column: Base64, Python's {@code b'a'}, PostgreSQL's hexadecimal {@code \x0061}, or DuckDB's
 * escaped text {@code \x00a}. Escaped text may look like any of the others, so the whole column decides.
 */
final class BytesColumn {
    private static final Pattern HEX = Pattern.compile("\\\\x(?:[0-9a-f]{2})*+");
    private static final Pattern ESCAPED = Pattern.compile("(?:\\\\x[0-9A-F]{2}|[ -~&&[^\\\\'\"]])*+");
    private static final Pattern PYTHON = Pattern.compile("b(['\"])[ -~]*\\1");

    private @Nullable Cell firstHex;
    /** Whether a hexadecimal cell cannot be escaped text, whose digits are upper case. */
    private boolean hasOnlyHexReading;
    /** Whether a cell is text without an escape: Base64, unless the column is escaped text. */
    private boolean hasBase64;
    /** Whether a cell has an escape and is not hexadecimal. */
    private boolean isEscaped;

    void observe(Cell cell) {
        String text = cell.text();
        if (HEX.matcher(text).matches()) {
            firstHex = firstHex == null ? cell : firstHex;
            hasOnlyHexReading |= !ESCAPED.matcher(text).matches();
        } else if (!text.isEmpty() && ESCAPED.matcher(text).matches()) {
            isEscaped |= text.contains("\\");
            hasBase64 |= !text.contains("\\");
        }
    }

    /** Refuses the file if the column mixes forms. */
    void decide() {
        boolean isContradictory = isEscaped && hasOnlyHexReading;
        // The plain cells and the hexadecimal ones could all be escaped text, but none proves it.
        boolean isUndecided = !isEscaped && hasBase64 && !hasOnlyHexReading;
        if (firstHex != null && (isContradictory || isUndecided)) {
            throw firstHex.refusal("the column may hold hexadecimal or escaped text; export it as Base64");
        }
    }

    /** Returns the bytes as Base64. Anything unknown is returned as it is, for the encoder to reject. */
    String read(String text) {
        byte[] bytes;
        if (isEscaped && ESCAPED.matcher(text).matches()) {
            bytes = Literals.unescape(text).getBytes(ISO_8859_1);
        } else if (HEX.matcher(text).matches()) {
            bytes = HexFormat.of().parseHex(text, 2, text.length());
        } else if (PYTHON.matcher(text).matches()) {
            bytes = Literals.unescape(text.substring(2, text.length() - 1)).getBytes(ISO_8859_1);
        } else {
            return text.strip();
        }
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Replaces escaped text, which a file without the other rows might not show as such. */
    String standalone(String text) {
        return isEscaped && ESCAPED.matcher(text).matches() ? read(text) : text;
    }
}
