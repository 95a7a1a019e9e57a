package io.dsfm.ratis.cli;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A file with one request per line, in Protobuf's JSON mapping. */
final class JsonLinesFile implements RowFile {
    private final BufferedReader in;
    private final List<String> ignored;
    private final boolean hasRowMessage;
    private long line;

    JsonLinesFile(BufferedReader in, String first, Descriptor type, List<String> ignored) {
        this.in = in;
        this.ignored = ignored;
        var row = type.findFieldByName("row");
        hasRowMessage = row != null && row.getJavaType() == JavaType.MESSAGE;
        columns(members(first)).fieldNames().forEachRemaining(name -> {
            if (!name.matches("#text|@unknown") && RequestEncoder.field(type, name) == null) {
                throw RowFile.unknownColumn(name, type);
            }
        });
    }

    @Override
    public @Nullable Row next() throws IOException {
        for (String text = in.readLine(); text != null; text = in.readLine()) {
            line++;
            if (!text.isBlank()) {
                return new Row(line, List.of(text));
            }
        }
        return null;
    }

    @Override
    public ObjectNode request(Row row) throws JsonProcessingException {
        return columns(parse(row.cells().get(0)));
    }

    /** Gives a line of a table dump the columns that the dump has as CSV, and drops the ignored ones. */
    private ObjectNode columns(ObjectNode object) {
        if (!hasRowMessage && object.size() == 2 && object.has("key") && object.get("row") instanceof ObjectNode row) {
            row.set(row.has("key") ? "row key" : "key", object.get("key"));
            return row.remove(ignored);
        }
        return object.remove(ignored);
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        ObjectNode notes = JSON.createObjectNode().put("#line", row.line()).put("#reason", reason);
        return notes.setAll(members(row.cells().get(0))) + "\n";
    }

    private static ObjectNode parse(String text) throws JsonProcessingException {
        if (JSON.readTree(text) instanceof ObjectNode object) {
            return object.remove(NOTES);
        }
        throw new JsonParseException("not an object");
    }

    private static ObjectNode members(String text) {
        try {
            return parse(text);
        } catch (JsonProcessingException e) {
            return JSON.createObjectNode().put("#text", text);
        }
    }
}
