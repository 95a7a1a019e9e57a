package io.dsfm.ratis.loader;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and numbers the lines of a file that has one row per line, without those that PostgreSQL puts around the rows.
 *
 * <p>Failure: {@link IllegalArgumentException} if {@code psql} has spread a row over several lines.
 */
final class Lines implements Closeable {
    static final Pattern RULE = Pattern.compile("---++(?:\\+-++)*+");
    static final Pattern FOOTER = Pattern.compile("\\((\\d{1,18}) rows?\\)");
    static final String END_OF_COPY = "\\.";

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\([0-7]{1,3}|x\\p{XDigit}{1,2}|.)");

    private final BufferedReader in;
    private final Dialect dialect;
    private long number;
    private int ruleLength;

    Lines(BufferedReader in, Dialect dialect) {
        this.in = in;
        this.dialect = dialect;
    }

    /** Returns the next line that is not empty, or null at the end. */
    @Nullable
    String next() throws IOException {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            number++;
            boolean isFrame = switch (dialect) {
                case PSQL -> isPsqlFrame(line);
                case COPY -> line.equals(END_OF_COPY);
                case CSV, PLAIN -> false;
            };
            if (!isFrame && !line.isEmpty()) {
                return line;
            }
        }
        return null;
    }

    /** Returns the number of the line that was read last, from 1. */
    long number() {
        return number;
    }

    /** Whether the line is the rule or the footer. Remembers the rule, and checks the count in the footer. */
    private boolean isPsqlFrame(String line) {
        if (number == 2 && RULE.matcher(line).matches()) {
            ruleLength = line.length();
            return true;
        }
        Matcher footer = FOOTER.matcher(line);
        int frameLines = ruleLength > 0 ? 3 : 2; // the header, any rule, and the footer
        long rowLines = number - frameLines;
        boolean isMiscounted = footer.matches() && Long.parseLong(footer.group(1)) != rowLines;
        // In an aligned table, a plus at a cell's right edge says that the value continues on the next line.
        boolean isContinued =
                ruleLength > 0 && (line.contains("+| ") || (line.endsWith("+") && line.length() == ruleLength));
        if (isMiscounted || isContinued) {
            throw new Cell(number, "", line).refusal("a value spans several lines; export with psql --csv");
        }
        return footer.matches();
    }

    /** Replaces the escapes of PostgreSQL's text format. It reads those of bytes beyond ASCII, but never writes them. */
    static String unescapeCopy(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        return ESCAPE.matcher(text).replaceAll(found -> {
            String code = found.group(1);
            boolean isHex = code.length() > 1 && code.startsWith("x");
            if (isHex || (code.charAt(0) >= '0' && code.charAt(0) <= '7')) {
                int value = isHex ? Integer.parseInt(code.substring(1), 16) : Integer.parseInt(code, 8);
                RowFile.require(value < 0x80, "the escape '" + found.group() + "' is not ASCII; write the character");
                return Matcher.quoteReplacement(Character.toString(value));
            }
            int control = "bfnrtv".indexOf(code);
            return Matcher.quoteReplacement(control < 0 ? code : "\b\f\n\r\t\013".substring(control, control + 1));
        });
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
