package io.dsfm.ratis.loader;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.List;

/**
 * The start of a file to load.
 *
 * @param lines the first lines that are not empty rows; the last one may be cut short
 */
record FileHead(List<String> lines, boolean hasByteOrderMark, boolean hasCarriageReturns) {
    private static final int CHARS_MAX = 1 << 16;
    /** A header, psql's rule, and a row. */
    private static final int LINES_MAX = 3;

    static FileHead of(InputFile source) throws IOException {
        CharBuffer head = CharBuffer.allocate(CHARS_MAX);
        try (BufferedReader in = source.open()) {
            int count = 0;
            while (count >= 0 && head.hasRemaining()) {
                count = in.read(head); // may return only the first few characters
            }
        }
        String text = head.flip().toString();
        var lines = text.lines().filter(line -> !line.matches("[\\s,;\"]*")).limit(LINES_MAX);
        return new FileHead(lines.toList(), source.hasByteOrderMark(), text.contains("\r\n"));
    }

    String first() {
        return line(0);
    }

    String second() {
        return line(1);
    }

    /** Returns the line after the first one, or after psql's rule below it. */
    String firstBelowHeader() {
        return line(Lines.RULE.matcher(second()).matches() ? 2 : 1);
    }

    private String line(int index) {
        return index < lines.size() ? lines.get(index) : "";
    }
}
