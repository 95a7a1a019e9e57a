package io.dsfm.ratis.loader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads bytes in a {@link Form}, or as Python's {@code b'a'}. */
record Bytes(@Nullable Form chosen, Origin origin, Notations notations) {
    private static final Pattern HEX_TEXT = Pattern.compile("(?:\\\\x|0[xX])?((?:\\p{XDigit}{2}[-: ]?)*+)");
    private static final Pattern POSTGRES_TEXT = Pattern.compile("\\\\x[0-9a-f]*+");
    /** DuckDB escapes only quotes, the backslash and what is not printable. */
    private static final Pattern ESCAPED_TEXT =
            Pattern.compile("(?:\\\\x(?:[0189A-F][0-9A-F]|22|27|5C|7F)|[ -~&&[^\\\\'\"]])*+");

    private static final Pattern PYTHON_TEXT = Pattern.compile("b(['\"])[ -~]*\\1");

    /** Base64 has only hexadecimal digits by chance if it is short, or encodes zeros. */
    private static final Pattern HEX_BY_CHANCE = Pattern.compile("\\p{XDigit}{1,16}|AAAA\\p{XDigit}*+");

    /** One in 72 Base64 values of this length has only hexadecimal digits. */
    private static final int BASE64_GROUP_CHARS = 4;

    /** Words and identifiers, which Base64 rarely resembles. */
    private static final Pattern WORD = Pattern.compile("[A-Z]?[^A-Z]*+");

    /** Text such as {@code was=}, which is Base64 with padding by chance. */
    private static final Pattern PADDED_WORD = Pattern.compile("[A-Za-z][a-z]++=++");

    private static final Pattern UPPER_CASE = Pattern.compile("[^a-z]*+");

    private static final String BASE64_OPTION = "--bytes base64";

    private enum Reading {
        /** {@code abcd} is not hexadecimal. */
        DIGITS_ARE_BASE64
    }

    enum Form {
        BASE64,
        /** Also PostgreSQL's {@code \x0061}, {@code 0x0061} and UUIDs. */
        HEX,
        /** DuckDB's {@code \x00a}, in which printable characters stand for themselves. */
        TEXT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns null if the text does not have this form. */
        private byte @Nullable [] read(String text) {
            return switch (this) {
                case BASE64 -> base64(text.strip().replace('-', '+').replace('_', '/'));
                case HEX -> {
                    Matcher hex = HEX_TEXT.matcher(text.strip());
                    yield hex.matches() ? HexFormat.of().parseHex(hex.group(1).replaceAll("[-: ]", "")) : null;
                }
                case TEXT -> ESCAPED_TEXT.matcher(text).matches() ? unescape(text) : null;
            };
        }
    }

    /** Returns the bytes as Base64. */
    String read(Cell cell) {
        String text = cell.text();
        byte[] bytes = PYTHON_TEXT.matcher(text).matches()
                ? unescape(text.substring(2, text.length() - 1))
                : form(cell).read(text);
        if (bytes == null) {
            throw cell.rejection(
                    "not bytes, accepted: " + Objects.toString(chosen, "Base64, or the form that --bytes names"));
        }
        return Base64.getEncoder().encodeToString(bytes);
    }

    private Form form(Cell cell) {
        String text = cell.text();
        if (chosen != null || origin == Origin.DUMP || text.isEmpty()) {
            return Objects.requireNonNullElse(chosen, Form.BASE64);
        }
        byte[] asHex = Form.HEX.read(text);
        byte[] asText = Form.TEXT.read(text);
        if (POSTGRES_TEXT.matcher(text).matches() && asHex != null) {
            return Arrays.equals(asHex, asText)
                    ? Form.HEX
                    : use(cell, Form.HEX, asText == null || origin == Origin.POSTGRES);
        }
        boolean isBase64 = Form.BASE64.read(text) != null;
        if (asHex != null && !text.contains("\\")) {
            if (!isBase64 || !HEX_BY_CHANCE.matcher(text).matches()) {
                throw readings(cell);
            }
            if (origin == Origin.JSON && text.length() == BASE64_GROUP_CHARS) {
                notations.useOnly(Form.BASE64, cell, () -> readings(cell)).warnUnlessConfirmed(() -> readings(cell));
                return Form.BASE64;
            }
            notations.of(Reading.DIGITS_ARE_BASE64, cell.column()).doubt(() -> readings(cell));
            return use(cell, Form.BASE64, /* isCertain= */ false);
        }
        if (isBase64) {
            return useBase64(cell);
        }
        boolean isOnlyText = text.contains("\\") && (asHex == null || Arrays.equals(asHex, asText));
        return asText == null ? Form.TEXT : use(cell, Form.TEXT, isOnlyText);
    }

    private Form useBase64(Cell cell) {
        String text = cell.text().strip();
        notations.of(Reading.DIGITS_ARE_BASE64, cell.column()).hint(BASE64_OPTION);
        boolean isPadded = text.endsWith("=");
        // Protobuf's JSON mapping prescribes Base64, so it takes less to believe it there.
        boolean looksLikeText = WORD.matcher(text).matches()
                || (origin != Origin.JSON && UPPER_CASE.matcher(text).matches());
        if (isPadded && origin != Origin.JSON && PADDED_WORD.matcher(text).matches()) {
            notations.of(Form.BASE64, cell.column()).presume(BASE64_OPTION);
            return use(cell, Form.BASE64, /* isCertain= */ false);
        }
        if (isPadded || looksLikeText) {
            return use(cell, Form.BASE64, isPadded);
        }
        Evidence isBase64 = notations.useOnly(Form.BASE64, cell, () -> readings(cell));
        isBase64.hint(BASE64_OPTION);
        if (origin != Origin.JSON) { // it may still be text such as UserName
            isBase64.warnUnlessConfirmed(() -> readings(cell));
        }
        return Form.BASE64;
    }

    private Form use(Cell cell, Form form, boolean isCertain) {
        Evidence evidence = notations.useOnly(form, cell, () -> readings(cell));
        if (isCertain) {
            evidence.confirm();
        } else {
            evidence.doubt(() -> readings(cell));
        }
        return form;
    }

    private static Cell.Refusal readings(Cell cell) {
        StringJoiner readings = new StringJoiner(" or ", "this may be ", "");
        for (Form form : Form.values()) {
            byte[] bytes = form.read(cell.text());
            readings.add((bytes == null ? "a typo" : bytes.length + " bytes") + " (--bytes " + form + ")");
        }
        return cell.refusal(readings.toString());
    }

    /** Unlike Java's decoder, this refuses leftover bits, which no encoder writes. */
    private static byte @Nullable [] base64(String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text);
            return Base64.getEncoder().encodeToString(bytes).startsWith(text) ? bytes : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static byte[] unescape(String text) {
        return Literals.unescape(text).getBytes(ISO_8859_1);
    }
}
