package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.JsonNode;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON rows as CSV in which text stays text when a spreadsheet opens it. Text that would become a formula, a
 * number, a date or a boolean gets a leading apostrophe, which {@link #unescape} removes. Objects and arrays are written
 * as JSON.
 *
 * <p>Threading: not thread-safe.
 */
final class CsvRows {
    private static final String MONTH = "jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?"
            + "|sep(t(ember)?)?|oct(ober)?|nov(ember)?|dec(ember)?";

    /** Leading apostrophes are skipped, so that text which only looks escaped is escaped too. */
    private static final Pattern CONVERTED = Pattern.compile(
            "(?is)'*+([\\t\\r\\n].*|[\\h\\v]*+([-=+@\\uff0d\\uff1d\\uff0b\\uff20].*|(true|false|#n/a|#[a-z/0]+[!?])\\h*"
                    + "|(?=\\D*+\\d)([-+.,:/%()\\d\\h\\p{Sc}]++|(?<=\\d)[et](?=[-+\\d])|(?<=[\\d ])[ap]m|" + MONTH
                    + ")++))");

    private final CsvWriter csv;
    private final List<String> columns;
    private final Set<String> numeric;

    /**
     * Writes the header, after a byte order mark, without which Excel does not assume UTF-8.
     *
     * @param out must encode UTF-8; the caller buffers, flushes and closes it
     * @param numeric the columns whose strings are numbers, such as the quoted 64-bit integers of Protobuf's JSON
     */
    CsvRows(Writer out, List<String> columns, Set<String> numeric) throws IOException {
        this.columns = List.copyOf(columns);
        this.numeric = Set.copyOf(numeric);
        out.write('\ufeff');
        csv = writer(out, ',');
        csv.writeRecord(columns.stream().map(CsvRows::escape).toList());
    }

    /** Writes the members of an object that the columns name. A missing or null member leaves its cell empty. */
    void write(JsonNode row) {
        csv.writeRecord(columns.stream().map(name -> cell(name, row.get(name))).toList());
    }

    private @Nullable String cell(String column, @Nullable JsonNode value) {
        if (value == null || value.isNull()) {
            return null;
        }
        if (value.isTextual() && !numeric.contains(column)) {
            return escape(value.textValue());
        }
        return value.isContainerNode() ? value.toString() : value.asText();
    }

    /** Returns an unbuffered writer that quotes empty text, to tell it from a missing value. */
    static CsvWriter writer(Writer out, char separator) {
        return CsvWriter.builder()
                .fieldSeparator(separator)
                .bufferSize(0)
                .quoteStrategy(QuoteStrategies.EMPTY)
                .build(out);
    }

    static String escape(String text) {
        return CONVERTED.matcher(text).matches() ? "'" + text : text;
    }

    /** The inverse of {@link #escape}. Any other apostrophe, as in "'s-Hertogenbosch", is part of the text. */
    static String unescape(String cell) {
        return cell.startsWith("'") && CONVERTED.matcher(cell).matches() ? cell.substring(1) : cell;
    }
}
