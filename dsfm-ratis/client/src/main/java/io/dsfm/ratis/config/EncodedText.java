package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;

/**
 * Reads text in UTF-8 or UTF-16, with or without a byte order mark, as Windows shells and editors write it. The mark is
 * stripped.
 *
 * <p>Threading: stateless.
 */
public final class EncodedText {

    /** The decoder's substitute for malformed input, which {@link #requireWhole} looks for. */
    private static final char REPLACEMENT = '\ufffd';

    private static final int HEAD_BYTES = 3;

    private EncodedText() {}

    /**
     * Returns a reader that detects the encoding from the first bytes. Detection never blocks beyond the first line.
     *
     * @param fallback the encoding to use if none is detected
     */
    public static BufferedReader reader(InputStream in, Charset fallback) throws IOException {
        return reader(in, fallback, CodingErrorAction.REPLACE);
    }

    /** Like {@link #reader(InputStream, Charset)}, with a choice of what malformed input causes. */
    public static BufferedReader reader(InputStream in, Charset fallback, CodingErrorAction onError)
            throws IOException {
        byte[] head = new byte[HEAD_BYTES];
        int length = 0;
        while (length < HEAD_BYTES) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head[length++] = (byte) next;
            if (next == '\n') {
                break; // a terminal would block until the next line
            }
        }
        Form form = form(Arrays.copyOf(head, length), fallback);
        InputStream begin = new ByteArrayInputStream(head, form.markBytes, length - form.markBytes);
        var decoder = form.charset.newDecoder().onMalformedInput(onError).onUnmappableCharacter(onError);
        return new BufferedReader(new InputStreamReader(new SequenceInputStream(begin, in), decoder));
    }

    /** Returns the encoding of a whole file that starts with a byte order mark or an ASCII character. */
    static Charset charset(byte[] bytes, Charset fallback) {
        Form form = form(bytes, fallback);
        boolean startsBeyondAscii = bytes.length > 1 && (bytes[0] < 0 || bytes[1] < 0);
        return form.markBytes == 0 && startsBeyondAscii ? fallback : form.charset;
    }

    /** Throws {@link IllegalArgumentException} if part of the text could not be decoded. */
    public static void requireWhole(String text) {
        if (text.indexOf(REPLACEMENT) >= 0) {
            throw new IllegalArgumentException(
                    "invalid text encoding: text='" + text
                            + "', accepted: UTF-8, UTF-16 with a byte order mark, or the locale's encoding, such as LC_ALL=C.UTF-8");
        }
    }

    private record Form(Charset charset, int markBytes) {}

    private static Form form(byte[] head, Charset fallback) {
        int first = head.length > 0 ? head[0] & 0xff : -1;
        int second = head.length > 1 ? head[1] & 0xff : -1;
        int third = head.length > 2 ? head[2] & 0xff : -1;
        if (first == 0xef && second == 0xbb && third == 0xbf) {
            return new Form(UTF_8, 3);
        } else if (first == 0xff && second == 0xfe) {
            return new Form(UTF_16LE, 2);
        } else if (first == 0xfe && second == 0xff) {
            return new Form(UTF_16BE, 2);
        } else if (first > 0 && second == 0) {
            return new Form(UTF_16LE, 0); // only UTF-16 text contains zero bytes
        } else if (first == 0 && second > 0) {
            return new Form(UTF_16BE, 0);
        }
        return new Form(fallback, 0);
    }
}
