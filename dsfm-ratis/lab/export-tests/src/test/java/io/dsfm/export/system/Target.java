package io.dsfm.export.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * A real server that receives an export, and the {@code dsfm export} processes that write to it.
 *
 * <p>Threading: one thread at a time.
 */
abstract class Target implements AutoCloseable {

    static final ObjectMapper JSON = new ObjectMapper();

    /** An event, with its time in microseconds, as PostgreSQL stores it. */
    record Row(long sequence, int ordinal, Instant time, String type, JsonNode event) {
        Row {
            time = time.truncatedTo(ChronoUnit.MICROS);
        }
    }

    private final Path directory;
    private final List<Child> exporters = new ArrayList<>();

    Target(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    /** Returns the sink's options for {@code dsfm export}. */
    abstract List<String> options();

    /** Returns the highest sequence that is committed in the sink, or 0 if there is none or the sink cannot tell. */
    abstract long exported() throws Exception;

    /** Sends SIGKILL to the server, and waits until it is back. */
    abstract void killAndRestart() throws Exception;

    /** Returns all committed events, in the order in which they were written. */
    abstract List<Row> rows() throws Exception;

    /** Stops the server. */
    abstract void stop() throws IOException;

    final Child startExporter(Group group, List<String> flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("export", "--nodes", group.addresses()));
        arguments.addAll(options());
        Path log = directory.resolve("exporter-" + (exporters.size() + 1) + ".log");
        Child exporter = new Child(Launcher.dsfm(flags, arguments), log);
        exporters.add(exporter);
        return exporter;
    }

    /** Waits until the sink has the sequence. Fails immediately if the exporter or the group does. */
    final void awaitExported(long sequence, Child exporter, Group group) throws Exception {
        Await.reaches("the export to " + this + " in " + directory, sequence, () -> {
            exporter.requireAlive();
            group.requireHealthy();
            return exported();
        });
    }

    final List<Child> exporters() {
        return List.copyOf(exporters);
    }

    @Override
    public final void close() throws IOException {
        exporters.forEach(Child::close);
        stop();
    }
}
