package io.dsfm.ratis.loader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import de.siegmar.fastcsv.writer.CsvWriter;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import java.io.IOException;
import java.io.Writer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a table as CSV from which {@link CsvFile} reads the same rows.
 *
 * <p>Threading: not thread-safe.
 */
public final class CsvDump {
    static final String KEY = "key";

    /** The key's column if the row has a field {@link #KEY}. No field can have this name. */
    static final String OTHER_KEY = "row key";

    /** The member and column that hold the fields which the schema does not know. */
    static final String UNKNOWN = "@unknown";

    private static final char SEPARATOR = ',';
    private static final String ROW = "row";

    private final CsvWriter csv;
    private final String keyColumn;
    private final boolean hasFields;

    /** Each column, and whether its strings are numbers, such as the quoted 64-bit integers of Protobuf's JSON. */
    private final Map<String, Boolean> columns = new LinkedHashMap<>();

    private final Set<String> freeForm;

    /**
     * Writes the header, after a byte order mark, without which Excel does not assume UTF-8.
     *
     * @param out must encode UTF-8; the caller buffers, flushes and closes it
     * @param rows the table's rows as JSON, to find out whether any has unknown fields
     */
    public CsvDump(Writer out, TableFormat format, TableInfo table, Stream<String> rows) throws IOException {
        Map<String, Boolean> fields = format.columns(table.getRowType());
        hasFields = !fields.isEmpty();
        keyColumn = fields.containsKey(KEY) ? OTHER_KEY : KEY;
        columns.put(keyColumn, table.getKeyType().equals("long"));
        columns.putAll(hasFields ? fields : Map.of(ROW, false));
        if (hasFields
                && rows.anyMatch(
                        row -> row.contains(UNKNOWN) && JsonTree.parse(row).has(UNKNOWN))) {
            columns.put(UNKNOWN, false);
        }
        boolean isValue = table.getRowType().equals("google.protobuf.Value");
        freeForm = isValue ? Set.of(ROW) : format.freeFormColumns(table.getRowType());
        out.write('\ufeff');
        csv = CsvRows.writer(out, SEPARATOR);
        csv.writeRecord(columns.keySet().stream().map(CsvDump::escape).toList());
    }

    /** Writes a key and its row, which are JSON. */
    public void write(String key, String row) {
        JsonNode value = JsonTree.parse(row);
        ObjectNode cells =
                hasFields ? (ObjectNode) value : RowFile.JSON.createObjectNode().<ObjectNode>set(ROW, value);
        cells.set(keyColumn, JsonTree.parse(key));
        csv.writeRecord(columns.keySet().stream()
                .map(name -> cell(name, cells.get(name)))
                .toList());
    }

    private @Nullable String cell(String column, @Nullable JsonNode value) {
        if (value == null) {
            return null;
        }
        if (value.isContainerNode() || (freeForm.contains(column) && !isPlainText(value))) {
            return CsvRows.escapeJson(value.toString());
        }
        return value.isTextual() && !columns.get(column) ? escape(value.textValue()) : value.asText();
    }

    /** Whether a free-form value is text that cannot be taken for another value. */
    private static boolean isPlainText(JsonNode value) {
        String text = value.asText();
        return value.isTextual()
                && !text.isEmpty()
                && Character.isLetter(text.charAt(0))
                && JsonTree.tryParse(text) == null;
    }

    private static String escape(String text) {
        return CsvRows.escape(text, SEPARATOR);
    }
}
