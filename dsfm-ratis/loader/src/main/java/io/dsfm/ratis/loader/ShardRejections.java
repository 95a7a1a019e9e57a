package io.dsfm.ratis.loader;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Merges the rows that the shards have rejected into one file, in the order of the loaded file. Until then, each shard's load
 * keeps its own as lines of JSON, because a row of CSV may span several lines.
 */
public final class ShardRejections {
    private static final String LINE = "line";
    private static final String TEXT = "text";

    /** In a shard's first entry: the row with the header, in case it is the first of all. */
    private static final String FIRST_TEXT = "firstText";

    private record Head(JsonNode entry, BufferedReader rest) {}

    private ShardRejections() {}

    static String entry(long line, String text, @Nullable String firstText) {
        return RowFile.JSON.createObjectNode().put(LINE, line).put(TEXT, text).put(FIRST_TEXT, firstText) + "\n";
    }

    /** Replaces {@code target}, fsyncs it, and returns its size. */
    public static long merge(List<Path> parts, Path target) throws IOException {
        Queue<Head> heads = new PriorityQueue<>(
                Comparator.comparingLong(head -> head.entry.get(LINE).asLong()));
        List<BufferedReader> readers = new ArrayList<>();
        try (var file = new FileOutputStream(target.toFile());
                OutputStream out = new BufferedOutputStream(file)) {
            for (Path part : parts) {
                BufferedReader reader = Files.newBufferedReader(part);
                readers.add(reader);
                advance(reader, heads);
            }
            for (String member = FIRST_TEXT; !heads.isEmpty(); member = TEXT) {
                Head head = heads.remove();
                out.write(head.entry.get(member).asText().getBytes(UTF_8));
                advance(head.rest, heads);
            }
            out.flush();
            file.getFD().sync();
        } finally {
            for (BufferedReader reader : readers) {
                reader.close();
            }
        }
        return Files.size(target);
    }

    private static void advance(BufferedReader reader, Queue<Head> heads) throws IOException {
        String line = reader.readLine();
        if (line != null) {
            heads.add(new Head(RowFile.JSON.readTree(line), reader));
        }
    }
}
