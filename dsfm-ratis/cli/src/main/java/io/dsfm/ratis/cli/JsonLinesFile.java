package io.dsfm.ratis.cli;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A file with one request per line, in Protobuf's JSON mapping. */
final class JsonLinesFile implements RowFile {
    private final BufferedReader in;
    private final List<String> ignored;
    private long line;

    JsonLinesFile(BufferedReader in, String first, Descriptor type, List<String> ignored) {
        this.in = in;
        this.ignored = ignored;
        members(first).remove(ignored).fieldNames().forEachRemaining(name -> {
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
        return parse(row.cells().get(0)).remove(ignored);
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
