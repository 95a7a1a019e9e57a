package io.dsfm.export.soak;

import com.sun.tools.attach.AttachNotSupportedException;
import io.dsfm.export.jdbc.Postgres;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.management.JMException;

/** Measures the processes and folders of a deployment, and appends the values to {@code samples.csv}. */
final class Sampler {

    private final Map<String, JvmProbe> probes = new HashMap<>();
    private final Deployment deployment;
    private final Postgres postgres;
    private final Journal journal;
    private final Path csv;
    private final Path details;

    Sampler(Deployment deployment, Postgres postgres, Journal journal, Path csv) throws IOException {
        this.deployment = deployment;
        this.postgres = postgres;
        this.journal = journal;
        this.csv = Files.writeString(csv, Sample.HEADER + "\n");
        details = Files.createDirectories(csv.resolveSibling("details"));
    }

    /** Returns a summary for the console. Whatever cannot be measured now is left out. */
    String sample() throws IOException {
        long second = journal.elapsed().toSeconds();
        List<Sample> samples = new ArrayList<>();
        StringBuilder summary = new StringBuilder("heap/native MiB:");
        for (Server server : deployment.servers()) {
            measureFolders(server.name(), second, samples);
            if (server.name().equals(Steps.VICTIM)) {
                continue; // its memory shows only how long ago it was restarted
            }
            try {
                Map<Metric, Double> values = measure(server, second);
                values.forEach((metric, value) -> samples.add(new Sample(second, server.name(), metric, value)));
                summary.append(" %s=%.0f/%.0f"
                        .formatted(server.name(), values.get(Metric.HEAP_MIB), values.get(Metric.NATIVE_MIB)));
            } catch (IOException | JMException | AttachNotSupportedException | RuntimeException e) {
                journal.note("no sample of " + server.name() + ": " + e);
            }
        }
        try {
            samples.add(new Sample(second, "postgres", Metric.DISK_MIB, databaseBytes() / JvmProbe.MIB));
        } catch (SQLException e) {
            journal.note("no sample of PostgreSQL: " + e);
        }
        Files.write(csv, samples.stream().map(Sample::toLine).toList(), StandardOpenOption.APPEND);
        return summary.toString();
    }

    private Map<Metric, Double> measure(Server server, long second)
            throws IOException, JMException, AttachNotSupportedException {
        if (!server.serves("/metrics")) { // attaching could kill a JVM that is still starting
            throw new IOException("it serves no metrics");
        }
        JvmProbe probe = probes.get(server.name());
        if (probe == null || probe.pid() != server.process().pid()) {
            probe = new JvmProbe(server.process().pid());
            probes.put(server.name(), probe);
        }
        return probe.measure(details.resolve("%s-%05d.txt".formatted(server.name(), second)));
    }

    /** Measures the server's directory as a whole, and its folders down to those of a data directory. */
    private void measureFolders(String server, long second, List<Sample> samples) {
        Path root = deployment.directoryOf(server);
        List<File> folders = new ArrayList<>(List.of(root.toFile()));
        for (Path parent : List.of(root, root.resolve("data"), root.resolve("archive"))) {
            children(parent.toFile()).filter(File::isDirectory).sorted().forEach(folders::add);
        }
        for (File folder : folders) {
            String subject = root.getParent().relativize(folder.toPath()).toString();
            LongSummaryStatistics sizes = fileSizes(folder).summaryStatistics();
            samples.add(new Sample(second, subject, Metric.DISK_MIB, sizes.getSum() / JvmProbe.MIB));
            samples.add(new Sample(second, subject, Metric.DISK_FILES, (double) sizes.getCount()));
        }
    }

    /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
    private static LongStream fileSizes(File file) {
        return file.isDirectory() ? children(file).flatMapToLong(Sampler::fileSizes) : LongStream.of(file.length());
    }

    private static Stream<File> children(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    private double databaseBytes() throws SQLException {
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_database_size(current_database())")) {
            row.next();
            return row.getDouble(1);
        }
    }
}
