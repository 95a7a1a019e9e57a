package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.dsfm.ratis.loader.RowFile.Row;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gathers the evidence on whether a word such as {@code NA}, empty quotes or spaces are part of a value in a CSV file. */
final class CsvText {
    /** The null markers that are also common as text. */
    private static final List<String> ORDINARY_WORDS = List.of("NA", "None");

    private static final String ESCAPED_NULL = "\\N";

    /** PostgreSQL writes bytes like this in CSV too, where it escapes nothing. */
    private static final Pattern HEX_BYTES = Pattern.compile("\\\\x\\p{XDigit}*+");

    private enum Reading {
        /** Below an unquoted header, {@code NA} is a value. */
        WORD_IS_VALUE,
        /** Below a quoted header, an unquoted {@code NA} is a missing value, as in R. */
        WORD_IS_MISSING,
        /** Below a quoted header, {@code ""} is a missing value. */
        EMPTY_QUOTES_ARE_MISSING,
        /** Below a header with spaces, those around text are not part of it. */
        SPACES_ARE_PADDING
    }

    private final CsvLayout layout;
    private final CsvHeader header;
    private final Notations notations;
    private boolean hasUnquotedCell;
    private @Nullable Cell firstEscapedNull;
    private @Nullable Cell firstBackslash;

    CsvText(CsvLayout layout, CsvHeader header, Notations notations) {
        this.layout = layout;
        this.header = header;
        this.notations = notations;
    }

    /** Observes how a cell of a field stands for a missing value, or may do so. {@code cell} has no padding. */
    void observeMarker(FieldDescriptor field, Cell cell, boolean isQuoted) {
        if (layout.quotesAll()) {
            observeBelowQuotedHeader(field, cell, isQuoted);
        } else if (cell.text().isEmpty() && !Values.mayBeText(field)) {
            for (String word : ORDINARY_WORDS) {
                notations.of(Reading.WORD_IS_VALUE, word).support("--null ''", 1);
            }
        } else if (!isQuoted && Values.isNullWord(cell.text())) {
            observeWord(field, cell);
        }
    }

    private void observeWord(FieldDescriptor field, Cell word) {
        Evidence isValue = notations.of(Reading.WORD_IS_VALUE, word.text());
        if (!isAmbiguousWord(field, word.text())) {
            if (!Values.isConstant(field, word.text())) {
                isValue.contradict(word);
            }
        } else if (word.text().equals(ESCAPED_NULL)) {
            throw Values.nullOrValue(word);
        } else if (field.getJavaType() == JavaType.ENUM) { // the schema makes it likely
            isValue.assume(() -> Values.nullOrValue(word));
            isValue.warnUnlessConfirmed(() ->
                    word.ambiguity("that enum value (--null '')", "a missing value (--null '" + word.text() + "')"));
        } else {
            isValue.doubt(() -> Values.nullOrValue(word));
        }
    }

    private void observeBelowQuotedHeader(FieldDescriptor field, Cell cell, boolean isQuoted) {
        Evidence wordIsMissing = notations.of(Reading.WORD_IS_MISSING);
        Evidence emptyIsMissing = notations.of(Reading.EMPTY_QUOTES_ARE_MISSING);
        String text = cell.text();
        boolean isText = Values.mayBeText(field);
        hasUnquotedCell |= !isQuoted;
        if (!isQuoted && (text.isEmpty() || Values.isNullWord(text))) {
            emptyIsMissing.contradict(cell);
            if (isAmbiguousWord(field, text)) {
                wordIsMissing.doubt(() -> Values.nullOrValue(cell));
            }
        } else if (!isQuoted) {
            if (isText || field.getJavaType() == JavaType.ENUM) {
                wordIsMissing.contradict(cell);
            }
        } else if (isText) {
            wordIsMissing.confirm();
            if (text.isEmpty() && field.hasPresence()) {
                emptyIsMissing.doubt(() -> cell.ambiguity(
                        "a missing value (--null '')", "empty text (--null with another marker, such as NA)"));
            }
        } else if (text.isEmpty()) {
            emptyIsMissing.confirm();
        }
    }

    /** Whether an unquoted cell may be a missing value or that word. */
    static boolean isAmbiguousWord(@Nullable FieldDescriptor field, String text) {
        return field != null && !field.isRepeated() && Values.isNullWord(text) && Values.mayBeValue(field, text);
    }

    /** Names that are padded to the width of their columns show that text is padded too. */
    void observeHeader(List<@Nullable String> names) {
        boolean isPadded =
                IntStream.range(0, names.size()).anyMatch(i -> names.get(i) != null && hasExtraSpaces(names.get(i), i));
        if (isPadded && !layout.isAligned()) {
            notations.of(Reading.SPACES_ARE_PADDING).confirm();
        }
    }

    /** Observes the spaces around an unquoted cell of a field, below a header with spaces. */
    void observeSpaces(Row row, int index) {
        Cell cell = header.cell(row, index);
        // psql does not pad the end of a line.
        boolean isEndPadded = layout.isAligned() && index < row.cells().size() - 1;
        if (!hasExtraSpaces(isEndPadded ? cell.text().stripTrailing() : cell.text(), index)) {
            return;
        }
        Evidence arePadding = notations.of(Reading.SPACES_ARE_PADDING);
        if (Values.mayBeText(header.field(index))) {
            String howToKeep = layout.isAligned() ? "export with psql --csv" : "--spaces keep";
            Supplier<Cell.Refusal> readings =
                    () -> cell.ambiguity("padded (--spaces remove)", "text with these spaces (" + howToKeep + ")");
            if (layout.isAligned()) {
                arePadding.doubt(readings);
            } else {
                arePadding.warnUnlessConfirmed(readings);
            }
        } else if (!layout.isAligned()) {
            arePadding.confirm();
        }
    }

    private boolean hasExtraSpaces(String text, int index) {
        boolean isAfterSeparator = index > 0 || layout.isAligned();
        return !text.equals(text.strip()) && !(isAfterSeparator && text.equals(" " + text.strip()));
    }

    /** Observes a row that was read without escapes. A column that is left out, or a row that is rejected, can show the writer too. */
    void observeBackslashes(Row row) {
        for (int i = 0; i < row.cells().size(); i++) {
            String text = row.cells().get(i);
            if (text == null || text.indexOf('\\') < 0) {
                continue;
            }
            if (!row.quoted().get(i) && text.strip().equals(ESCAPED_NULL)) {
                firstEscapedNull = firstEscapedNull == null ? header.cell(row, i) : firstEscapedNull;
            } else if (firstBackslash == null
                    && header.field(i) != null
                    && !HEX_BYTES.matcher(text).matches()) {
                firstBackslash = header.cell(row, i);
            }
        }
    }

    /** A writer that marks a missing value with an escape has probably escaped the text too. No cell can disprove that. */
    void warnOfEscapes(Consumer<String> notices) {
        if (firstEscapedNull != null && firstBackslash != null) {
            notices.accept("warning: " + firstBackslash.describe() + ": backslashes are loaded as they are, but may be"
                    + " escapes, as in MySQL's INTO OUTFILE, since " + firstEscapedNull.describe()
                    + "; export the file without escapes, or confirm that they are text with --dialect csv");
        }
    }

    /** Adds the evidence that only the whole file gives. */
    void onEnd() {
        if (!hasUnquotedCell) { // such a writer has no other way to mark a missing value
            notations.of(Reading.EMPTY_QUOTES_ARE_MISSING).confirm();
        }
    }
}
