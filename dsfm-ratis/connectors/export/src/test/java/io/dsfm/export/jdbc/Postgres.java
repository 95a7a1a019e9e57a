package io.dsfm.export.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL server on a free port, with its data in a temporary directory. */
public final class Postgres implements AutoCloseable {

    /** The superuser. */
    public static final String USER = "exporter";
    /** The superuser's password. */
    public static final String PASSWORD = "s3cret 'pass\u00e9";

    private static final long START_SECONDS = 60;
    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private final Path programs;
    private final Path directory;
    private final int port = FreePorts.find(1).get(0);
    private final Thread cleanup = new Thread(this::kill);
    private volatile @Nullable Process server;

    private Postgres(Path programs, Path directory) {
        this.programs = programs;
        this.directory = directory;
    }

    /** Creates and starts a server, or skips the test if PostgreSQL is not installed. */
    public static Postgres create() throws IOException, InterruptedException {
        Path programs = programs();
        assumeTrue(programs != null, "PostgreSQL is not installed; on Debian: apt-get install postgresql");
        Postgres postgres = new Postgres(programs, Files.createTempDirectory("dsfm-postgres"));
        Runtime.getRuntime().addShutdownHook(postgres.cleanup);
        postgres.initialize();
        postgres.start();
        return postgres;
    }

    private static @Nullable Path programs() {
        List<Path> places = new ArrayList<>();
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        Stream.of(versions == null ? new File[0] : versions)
                .forEach(version -> places.add(version.toPath().resolve("bin")));
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .forEach(place -> places.add(Path.of(place)));
        return places.stream()
                .filter(place -> Files.isExecutable(place.resolve("initdb")))
                .findFirst()
                .orElse(null);
    }

    private void initialize() throws IOException, InterruptedException {
        Files.writeString(passwordFile(), PASSWORD + "\n");
        if (IS_ROOT) {
            var owner =
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
            Files.setOwner(directory, owner);
            Files.setOwner(passwordFile(), owner);
        }
        Process initdb = run(
                "initdb",
                "--no-sync",
                "--encoding=UTF8",
                "--locale=C",
                "--auth=scram-sha-256",
                "--username=" + USER,
                "--pwfile=" + passwordFile());
        if (!initdb.waitFor(START_SECONDS, TimeUnit.SECONDS) || initdb.exitValue() != 0) {
            initdb.destroyForcibly();
            throw new IOException("initdb failed: " + log());
        }
    }

    /** Starts the server again after {@link #kill}, and waits until it has recovered. */
    public void start() throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (true) {
            Process running = server;
            if (running == null || !running.isAlive()) { // it exits while processes of the killed server remain
                server = run(
                        "postgres",
                        "--port=" + port,
                        "--listen_addresses=127.0.0.1",
                        "--unix_socket_directories=",
                        "--shared_buffers=32MB",
                        "--dynamic_shared_memory_type=mmap");
            }
            try {
                connect().close();
                return;
            } catch (SQLException e) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new IOException("PostgreSQL did not start: " + log(), e);
                }
                Thread.sleep(50);
            }
        }
    }

    /** Kills all of the server's processes with SIGKILL. */
    public void kill() {
        Process running = server;
        if (running != null) {
            List<ProcessHandle> children = running.descendants().toList();
            running.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            running.onExit().join();
            server = null;
        }
    }

    /** Returns the port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** Returns the URL of the default database, without credentials. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /** Returns a file with {@link #PASSWORD}. */
    public Path passwordFile() {
        return directory.resolve("password");
    }

    /** Connects as the superuser. */
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(url(), USER, PASSWORD);
    }

    /** Returns the start of a command that runs a server, to which the caller appends. */
    public static List<String> unprivileged() {
        return new ArrayList<>(
                IS_ROOT ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups") : List.of());
    }

    private Process run(String program, String... arguments) throws IOException {
        List<String> command = unprivileged();
        command.addAll(List.of(
                programs.resolve(program).toString(),
                "-D",
                directory.resolve("data").toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()))
                .start();
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /** Stops the server, and deletes its data. */
    @Override
    public void close() throws IOException {
        Runtime.getRuntime().removeShutdownHook(cleanup);
        Process running = server;
        if (running != null) {
            // Only an orderly exit frees the server's shared memory.
            running.children().forEach(ProcessHandle::destroy);
            running.destroy();
            running.onExit().completeOnTimeout(running, 10, TimeUnit.SECONDS).join();
        }
        kill();
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        }
    }
}
