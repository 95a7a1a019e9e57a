package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.JdbcSink;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exports through a real PgBouncer in transaction mode, whose clients all share one server connection. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
final class PgBouncerIT {

    private static final String CONFIG = """
            [databases]
            postgres = host=127.0.0.1 port=%d
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = scram-sha-256
            auth_file = users
            pool_mode = transaction
            default_pool_size = 1
            ignore_startup_parameters = extra_float_digits
            """;
    private static final String TIMEOUTS =
            "SELECT current_setting('statement_timeout') || ' ' || current_setting('idle_in_transaction_session_timeout')"
                    + " || ' ' || current_setting('lock_timeout')";

    private final List<Integer> ports = FreePorts.find(2);
    private final String url = "jdbc:postgresql://127.0.0.1:" + ports.get(0) + "/postgres";
    private Postgres postgres;
    private Child pool;
    private Path directory;

    @BeforeAll
    void startServers() throws Exception {
        Optional<Path> program = Stream.of((System.getenv("PATH") + ":/usr/sbin").split(File.pathSeparator, -1))
                .map(place -> Path.of(place, "pgbouncer"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "PgBouncer is not installed; on Debian: apt-get install pgbouncer");
        postgres = Postgres.create();
        directory = postgres.passwordFile().getParent(); // the servers' user can enter it
        Files.writeString(directory.resolve("users"), '"' + Postgres.USER + "\" \"" + Postgres.PASSWORD + "\"\n");
        Files.writeString(directory.resolve("pool.ini"), CONFIG.formatted(postgres.port(), ports.get(0)));
        List<String> command = Postgres.unprivileged();
        command.addAll(List.of(program.get().toString(), "pool.ini"));
        pool = new Child(new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("pool.log"));
        pool.awaitLog("process up");
    }

    @AfterAll
    void stopServers() throws Exception {
        try (Postgres server = postgres;
                Child stopping = pool) {
            // Closes whichever was started.
        }
    }

    @Test
    void theTimeoutsApplyOnlyToTheSinksOwnTransactions() throws Exception {
        List<String> seen = new ArrayList<>();
        JdbcSink sink = JdbcSink.builder(() -> connect(Postgres.PASSWORD))
                .readModel("model", (connection, results) -> seen.add(value(connection, TIMEOUTS)));
        try {
            sink.read();
            sink.fence();
            for (int sequence = 1; sequence <= 2; sequence++) {
                sink.write(List.of(KafkaFixture.result(sequence, "")), new Checkpoint(null, "", sequence));
                assertThat(ofAnotherClient(TIMEOUTS)).isEqualTo("0 0 0");
            }
        } finally {
            sink.disconnect();
        }
        assertThat(seen).containsExactly("15s 15s 0", "15s 15s 0");
    }

    /** The command reads its position again and again while it waits for the group. */
    @Test
    void theCommandLeavesNoPreparedStatementsInThePool() throws Exception {
        JdbcSink creator = JdbcSink.builder(postgres::connect).events("dsfm_events", result -> List.of());
        creator.fence();
        creator.disconnect();
        List<String> arguments = List.of(
                "export",
                "--nodes=127.0.0.1:" + ports.get(1),
                "--jdbc=" + url,
                "--user=" + Postgres.USER,
                "--password-file=" + postgres.passwordFile());
        String scans = "SELECT seq_scan + idx_scan FROM pg_stat_user_tables WHERE relname = 'dsfm_events_position'";

        try (Child exporter =
                        new Child(Launcher.dsfm(Launcher.QUICK_START, arguments), directory.resolve("exporter.log"));
                Connection direct = postgres.connect()) {
            Await.reaches("reads", 20, () -> {
                exporter.requireAlive();
                return Long.parseLong(value(direct, scans));
            });
        }

        assertThat(ofAnotherClient("SELECT count(*) FROM pg_prepared_statements"))
                .isEqualTo("0");
        assertThat(ofAnotherClient(TIMEOUTS)).isEqualTo("0 0 0");
    }

    /** The schema has the user's name, which puts it first in the search path. */
    @Test
    void aMirrorSharesTheConnectionAndLeavesNoSettings(@TempDir Path temporary) throws Exception {
        try (MirrorFixture mirror = new MirrorFixture(postgres, temporary, Postgres.USER)) {
            mirror.fill(0, 100, 1);
            Child exporter = mirror.exportAs(Postgres.USER, url, "--tables=counts");
            mirror.assertCountsEqual(exporter);
            mirror.fill(50, 150, 2);
            mirror.assertCountsEqual(exporter);
            assertThat(ofAnotherClient(TIMEOUTS)).isEqualTo("0 0 0");
            exporter.terminate();
            mirror.execute("DROP SCHEMA " + Postgres.USER + " CASCADE");
        }
    }

    @Test
    void aWrongPasswordIsDenied() {
        JdbcSink sink = JdbcSink.builder(() -> connect("hunter2")).events("denied", result -> List.of());
        SinkException failure = catchThrowableOfType(SinkException.class, sink::read);
        sink.disconnect();

        assertThat(failure.isDenied()).as(failure.getMessage()).isTrue();
    }

    private Connection connect(String password) throws SQLException {
        return DriverManager.getConnection(url + "?prepareThreshold=0", Postgres.USER, password);
    }

    private String ofAnotherClient(String query) throws SQLException {
        try (Connection other = connect(Postgres.PASSWORD)) {
            return value(other, query);
        }
    }

    private static String value(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
