package io.dsfm.ratis.loader;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import java.io.Writer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Writes CSV in which text stays text when a spreadsheet opens it. Text that would become a formula, a number, a date or
 * a boolean gets a leading apostrophe. So does a formula inside a cell, where a spreadsheet that expects another
 * separator would split the line. Quotes would not help there, since they count only at the start of a cell.
 */
final class CsvRows {
    private static final String MONTH = "jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?"
            + "|sep(t(ember)?)?|oct(ober)?|nov(ember)?|dec(ember)?";

    /**
     * Text that a spreadsheet would convert: it starts with a control character or a formula's sign, also in full width;
     * or it is a boolean or an error; or it has a digit, and otherwise only the parts of numbers, amounts, dates and
     * times. Leading apostrophes are skipped, so that text which only looks escaped is escaped too.
     */
    private static final Pattern CONVERTED = Pattern.compile(
            "(?is)'*+([\\t\\r\\n].*|[\\h\\v]*+([-=+@\\uff0d\\uff1d\\uff0b\\uff20].*|(true|false|#n/a|#[a-z/0]+[!?])\\h*"
                    + "|(?=\\D*+\\d)([-+.,:/%()\\d\\h\\p{Sc}]++|(?<=\\d)[et](?=[-+\\d])|(?<=[\\d ])[ap]m|" + MONTH
                    + ")++))");

    /** Looks ahead for the start of a formula, which apostrophes and quotes may precede. */
    private static final String FORMULA = "(?='*+\"*+(?:[-+\\uff0d\\uff0b]|[\\h&&[^\\t]]*+[=@\\uff1d\\uff20]))";

    private static final Pattern SEMICOLON_BEFORE_FORMULA = Pattern.compile(";" + FORMULA);
    private static final Pattern INSIDE_COMMAS = Pattern.compile("([;\\t\\r\\n])" + FORMULA + "('?)");
    private static final Pattern INSIDE_OTHERS = Pattern.compile("([,;\\t\\r\\n])" + FORMULA + "('?)");

    private record UnlikeNull(IntPredicate mayBeMissing) implements QuoteStrategy {
        @Override
        public boolean quoteEmpty(int line, int column) {
            return true;
        }

        @Override
        public boolean quoteValue(int line, int column, String value) {
            return Values.isNullWord(value) && !mayBeMissing.test(column);
        }
    }

    private CsvRows() {}

    /** Returns an unbuffered writer that quotes empty text and words such as NULL, to tell them from a missing value. */
    static CsvWriter writer(Writer out, char separator) {
        return writer(out, separator, column -> false);
    }

    /** Leaves such words unquoted in the columns where they may stand for a missing value. */
    static CsvWriter writer(Writer out, char separator, IntPredicate mayBeMissing) {
        return CsvWriter.builder()
                .fieldSeparator(separator)
                .bufferSize(0)
                .quoteStrategy(new UnlikeNull(mayBeMissing))
                .build(out);
    }

    static String escape(String text, char separator) {
        String escaped = escapeInside(text, separator);
        return CONVERTED.matcher(escaped).matches() ? "'" + escaped : escaped;
    }

    static String escapeInside(String text, char separator) {
        return inside(separator).matcher(text).replaceAll("$1'$2");
    }

    /** Escapes JSON between commas by its own means, so that it remains JSON. */
    static String escapeJson(String json) {
        return SEMICOLON_BEFORE_FORMULA.matcher(json).replaceAll("\\\\u003b");
    }

    /**
     * The inverse of {@link #escape}. Any other apostrophe, as in "'s-Hertogenbosch", is part of the text.
     *
     * @param isOwn whether DSFM wrote the file; people type only the leading apostrophe
     */
    static String unescape(String cell, boolean isOwn, char separator) {
        String text = cell.startsWith("'") && CONVERTED.matcher(cell).matches() ? cell.substring(1) : cell;
        return isOwn && text.contains("'") ? inside(separator).matcher(text).replaceAll("$1") : text;
    }

    private static Pattern inside(char separator) {
        return separator == ',' ? INSIDE_COMMAS : INSIDE_OTHERS;
    }
}
