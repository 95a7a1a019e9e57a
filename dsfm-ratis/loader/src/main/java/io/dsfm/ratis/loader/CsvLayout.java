package io.dsfm.ratis.loader;

import java.util.List;
import java.util.regex.Pattern;

/**
 * What the first lines of a CSV file show.
 *
 * @param isSingleColumn whether the first line has no separator; {@code separator} is then a comma
 * @param isPadded whether spaces around unquoted cells are layout
 * @param quotesAll whether the header is quoted, so that {@code ""} may be just an empty cell
 * @param isAligned whether the file is a table with psql's rule below its header
 * @param isOwn whether the file is a table dump or holds rejected rows, so that its dialect is known
 */
record CsvLayout(
        char separator,
        boolean isSingleColumn,
        boolean hasSeparatorLine,
        boolean hasHeader,
        boolean isPadded,
        boolean quotesAll,
        boolean isAligned,
        boolean isOwn) {

    private static final Pattern OWN_HEADER = Pattern.compile("(key|row key|\"?#line\"?)([,;\t|].*)?");

    /** {@code columns} is the number of columns in a file without a header, and otherwise 0. */
    static CsvLayout of(FileHead head, int columns) {
        String first = head.first();
        // Keeps only the separators outside quotes. A spreadsheet may have quoted its "sep=" line.
        String separators = first.replaceAll("\"(?!sep=)[^\"]*\"|[^,;\t|]", "");
        boolean hasSeparatorLine = first.matches("(?i)\"?sep=.*");
        // A row shows nothing but its separator, since its spaces and quotes may belong to its values.
        boolean isRow = columns > 0 && !hasSeparatorLine;
        RowFile.require(
                !isRow || !first.matches(" .* \\| .*"), "an aligned table without a header; export with psql --csv");
        String header = isRow ? "" : first;
        char separator = isRow ? separatorOfRow(first, separators, columns) : (separators + ",").charAt(0);
        boolean isSingleColumn = isRow ? columns == 1 : separators.isEmpty();
        boolean isOwn = head.hasByteOrderMark() && OWN_HEADER.matcher(header).matches();
        boolean isAligned =
                header.startsWith(" ") && Lines.RULE.matcher(head.second()).matches();
        boolean isPadded = isAligned || header.contains(separator + " ");
        boolean quotesAll = !isOwn && header.startsWith("\"") && header.endsWith("\"");
        return new CsvLayout(
                separator, isSingleColumn, hasSeparatorLine, columns == 0, isPadded, quotesAll, isAligned, isOwn);
    }

    /** Unlike a header, a row may have the other separators in its values. */
    private static char separatorOfRow(String row, String outsideQuotes, int columns) {
        for (String text : List.of(outsideQuotes, row)) {
            for (char separator : (row.contains("\t") ? "\t,;|" : ",;|").toCharArray()) {
                if (text.chars().filter(each -> each == separator).count() == columns - 1) {
                    return columns == 1 ? ',' : separator;
                }
            }
        }
        RowFile.require(columns == 1, "the first row does not have the " + columns + " cells that --columns names");
        return ',';
    }

    /** Splits a line at every separator, whatever its quotes and escapes. */
    List<String> split(String line) {
        return isSingleColumn ? List.of(line) : List.of(line.split("\\" + separator, -1));
    }
}
