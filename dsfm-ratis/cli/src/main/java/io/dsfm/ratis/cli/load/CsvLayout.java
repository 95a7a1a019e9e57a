package io.dsfm.ratis.cli.load;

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
        String separators = first.replaceAll("\"(?!sep=)[^\"]*\"|[^,;\t|]", "");
        boolean hasSeparatorLine = first.matches("(?i)\"?sep=.*");
        if (columns > 0 && !hasSeparatorLine) {
            RowFile.require(!first.matches(" .* \\| .*"), "an aligned table without a header; export with psql --csv");
            return new CsvLayout(
                    separatorOfRow(first, separators, columns), columns == 1, false, false, false, false, false, false);
        }
        boolean isOwn = head.hasByteOrderMark() && OWN_HEADER.matcher(first).matches();
        char separator = (separators + ",").charAt(0);
        boolean isAligned =
                first.startsWith(" ") && Lines.RULE.matcher(head.second()).matches();
        return new CsvLayout(
                separator,
                separators.isEmpty(),
                hasSeparatorLine,
                columns == 0,
                isAligned || first.contains(separator + " "),
                !isOwn && first.startsWith("\"") && first.endsWith("\""),
                isAligned,
                isOwn);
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
        for (int end; !isSingleColumn && (end = line.indexOf(separator, start)) >= 0; start = end + 1) {
            cells.add(line.substring(start, end));
        }
        cells.add(line.substring(start));
        return cells;
    }
}
