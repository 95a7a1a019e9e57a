package io.dsfm.ratis.loader;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What the first lines of a CSV file show.
 *
 * @param isSingleColumn whether the first line has no separator; {@code separator} is then a comma
 * @param isPadded whether spaces around unquoted cells are layout
 * @param quotesAll whether the header is quoted, so that {@code ""} is just an empty cell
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
        if (columns > 0 && !hasSeparatorLine) {
            RowFile.require(!first.matches(" .* \\| .*"), "an aligned table without a header; export with psql --csv");
            return withoutHeader(separatorOfRow(first, separators, columns), columns == 1);
        }
        boolean isOwn = head.hasByteOrderMark() && OWN_HEADER.matcher(first).matches();
        char separator = separators.isEmpty() ? ',' : separators.charAt(0);
        boolean isAligned =
                first.startsWith(" ") && Lines.RULE.matcher(head.second()).matches();
        boolean isSingleColumn = separators.isEmpty();
        boolean hasHeader = columns == 0;
        boolean isPadded = isAligned || first.contains(separator + " ");
        boolean quotesAll = !isOwn && first.startsWith("\"") && first.endsWith("\"");
        return new CsvLayout(
                separator, isSingleColumn, hasSeparatorLine, hasHeader, isPadded, quotesAll, isAligned, isOwn);
    }

    /** A row shows nothing but its separator, since its spaces and quotes may belong to its values. */
    private static CsvLayout withoutHeader(char separator, boolean isSingleColumn) {
        return new CsvLayout(
                separator,
                isSingleColumn,
                /* hasSeparatorLine= */ false,
                /* hasHeader= */ false,
                /* isPadded= */ false,
                /* quotesAll= */ false,
                /* isAligned= */ false,
                /* isOwn= */ false);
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
        List<String> cells = new ArrayList<>();
        int start = 0;
        int end = isSingleColumn ? -1 : line.indexOf(separator);
        while (end >= 0) {
            cells.add(line.substring(start, end));
            start = end + 1;
            end = line.indexOf(separator, start);
        }
        cells.add(line.substring(start));
        return cells;
    }
}
