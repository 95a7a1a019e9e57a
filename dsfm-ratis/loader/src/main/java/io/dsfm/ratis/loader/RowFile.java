package io.dsfm.ratis.loader;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a CSV or JSON Lines file as requests in JSON, and formats rejected rows so that they load again.
 *
 * <p>{@link #open} reads the whole file, in constant memory, to find any value with two readings before a row is sent. A
 * damaged row is rejected or stops the load, but never changes the values of another row.
 *
 * <p>Failure: an {@link IllegalArgumentException} from {@link #open} refuses the file, and one from {@link #request}
 * rejects the row.
 */
public interface RowFile extends Closeable {
    /** The columns that a rejected row gains, and that are ignored on reading. */
    List<String> NOTES = List.of("#line", "#reason");

    ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** A row, its first line, and which of its cells were quoted. A line of JSON is a single cell. */
    record Row(long line, List<@Nullable String> cells, BitSet quoted) {}

    /** Returns the number of rows. */
    long total();

    /** Whether the file is CSV or JSON Lines by their standards. */
    boolean hasUsualDialect();

    /**
     * Whether a row has a spelling that version 1.1 rejected as malformed: a trailing separator, an enum value such as
     * {@code tier-1}, or a date with an offset. That version numbered the requests of such a file differently.
     */
    boolean hasLooseRows();

    /** Returns the next row that is not empty, or null at the end. */
    @Nullable
    Row next() throws IOException;

    ObjectNode request(Row row);

    /** Gathers the row's {@link Evidence}, and refuses the file at an ambiguity that no other row can settle. */
    default void requireOneReading(Row row) {
        try {
            request(row);
        } catch (Cell.Refusal e) {
            throw e;
        } catch (IllegalArgumentException e) {
            // The row is rejected when its turn comes.
        }
    }

    String rejected(Row row, String reason, boolean isFirst);

    /** Detects the format from the content. {@code notices} gets what the user should know about the decisions. */
    static RowFile open(InputFile options, Descriptor type, Consumer<String> notices) throws IOException {
        FileHead head = FileHead.of(options);
        String first = head.first().strip();
        boolean hasHeader = options.columns.isEmpty();
        require(
                !hasHeader || !first.matches("\\[.*|\\{"),
                "a JSON document, accepted: JSON Lines, one object per line");
        // psql prints the column's name, such as row_to_json, above the lines of JSON.
        boolean hasTitle = hasHeader
                && first.matches("\\w+")
                && Fields.find(type.getFields(), first) == null
                && head.firstBelowHeader().strip().startsWith("{");
        boolean isJsonLines = first.isEmpty() || hasTitle || (hasHeader && first.startsWith("{"));
        if (isJsonLines) {
            return new JsonLinesFile(options, hasTitle, type, notices);
        }
        return new CsvFile(options, head, type, notices);
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
