package io.dsfm.ratis.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a CSV or JSON Lines file as requests in JSON, and formats rejected rows so that they load again.
 *
 * <p>Failure: {@link IllegalArgumentException} names what is wrong with the file or a row.
 */
interface RowFile {
    /** The columns that a rejected row gains, and that are ignored on reading. */
    List<String> NOTES = List.of("#line", "#reason");

    ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    /** A row and its first line. A line of JSON is a single cell. */
    record Row(long line, List<@Nullable String> cells) {}

    /** Returns the next row that is not empty, or null at the end. */
    @Nullable
    Row next() throws IOException;

    ObjectNode request(Row row) throws JsonProcessingException;

    String rejected(Row row, String reason, boolean isFirst);

    /** Detects the format from the content, and checks the columns. The caller closes the reader. */
    static RowFile of(BufferedReader in, Descriptor type, FileLoad options) throws IOException {
        CharBuffer head = CharBuffer.allocate(1 << 16);
        in.mark(head.capacity() + 1);
        while (head.hasRemaining() && in.read(head) >= 0) {
            // a read may return only the first few characters
        }
        in.reset();
        var lines = head.flip().toString().lines().filter(line -> !line.matches("[\\s,;\"]*"));
        String first = lines.findFirst().orElse("");
        require(!first.matches("\\s*(\\[.*|\\{\\s*)"), "a JSON document, accepted: JSON Lines, one object per line");
        return first.isEmpty() || first.strip().startsWith("{")
                ? new JsonLinesFile(in, first, type, options.ignored)
                : new CsvFile(in, first, type, options);
    }

    static IllegalArgumentException unknownColumn(String name, Descriptor type) {
        var names = type.getFields().stream().map(FieldDescriptor::getName).toList();
        return new IllegalArgumentException(
                "unknown column '%.80s' in the first row, accepted: a header with the fields %s; --ignore leaves a column out"
                        .formatted(name, names));
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
