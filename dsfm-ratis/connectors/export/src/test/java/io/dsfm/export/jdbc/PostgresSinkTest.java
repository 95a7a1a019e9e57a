package io.dsfm.export.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class PostgresSinkTest extends JdbcSinkContract {

    private static Postgres postgres;

    @BeforeAll
    static void startServer() throws IOException, InterruptedException {
        postgres = Postgres.create();
    }

    @AfterAll
    static void stopServer() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @Override
    Connection connect() throws SQLException {
        return postgres.connect();
    }

    private JdbcSink sink(String url, String user, String password) {
        return closeLater(JdbcSink.builder(() -> DriverManager.getConnection(url, user, password))
                .redact(password)
                .events(table, FORMAT));
    }

    @Test
    void endsTheTransactionOfAFrozenExporter() throws Exception {
        CompletableFuture<Void> frozen = new CompletableFuture<>();
        CompletableFuture<Void> woken = new CompletableFuture<>();
        JdbcSink first = closeLater(
                JdbcSink.builder(this::connect).timeout(Duration.ofHours(1)).events(table, result -> {
                    frozen.complete(null);
                    woken.join();
                    return FORMAT.events(result);
                }));
        first.fence();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<?> late = thread.submit(() -> assertFails(Kind.TRANSIENT, "", () -> write(first, 1, "\"late\"")));
            frozen.get();
            JdbcSink second = sink();
            assertThat(second.read().position()).isNull();
            while (!tryFence(second)) {
                second.disconnect(); // on a busy machine, the terminated session holds its lock a little longer
            }
            write(second, 1, "1");
            woken.complete(null);
            late.get();
        } finally {
            woken.complete(null);
            thread.shutdown();
        }
        assertThat(events()).containsExactly("1");
    }

    /** The commit waits for a lock that the test holds until the sink has probed it twice. */
    @Test
    void neitherTheTimeoutNorASuccessorAbortsACommitThatIsExecuting() throws Exception {
        fenced();
        execute(
                "CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END $$;"
                        + " CREATE CONSTRAINT TRIGGER hold AFTER UPDATE ON " + table
                        + "_position INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION hold()");
        try (Connection gate = connect();
                Connection writer = connect()) {
            Session holder = new Session(gate, Duration.ofHours(1));
            holder.execute("SELECT pg_advisory_xact_lock(1)");
            Session session = new Session(writer, Duration.ofHours(1));
            FutureTask<Boolean> commit = new FutureTask<>(
                    () -> session.transact(() -> session.execute("UPDATE " + table + "_position SET owner = 'slow'")));
            new Thread(commit).start();
            while (column("SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
                    .isEmpty()) {
                Thread.sleep(20);
            }
            assertThat(tryFence(sink())).isFalse();

            CompletableFuture<String> answer = new CompletableFuture<>();
            AtomicInteger timeouts = new AtomicInteger();
            TimedConnection timed = new TimedConnection(this::connect, Duration.ofMillis(50), new Semaphore(2));
            String result = timed.call(open -> answer.join(), () -> {
                if (timeouts.incrementAndGet() > 2) {
                    answer.complete("waited");
                }
                return session.committing();
            });
            timed.close();
            assertThat(result).isEqualTo("waited");
            gate.commit();
            commit.get();
        }
        assertThat(sink().read().owner()).isEqualTo("slow");
    }

    @Test
    void exportsToAnUnloggedTableUntilItLosesItsRows() throws Exception {
        fenced();
        execute("ALTER TABLE " + table + " SET UNLOGGED");
        write(fenced(), 1, "1");
        assertThat(events()).containsExactly("1");

        postgres.kill();
        postgres.start();
        assertFails(Kind.PERMANENT, "it is empty", this::fenced);
    }

    @Test
    void acceptsAnUnloggedPositionOnlyWithAnUnloggedTable() throws Exception {
        fenced();
        execute("ALTER TABLE " + table + "_position SET UNLOGGED");
        assertFails(Kind.PERMANENT, "_position SET LOGGED", () -> write(fenced(), 1, "1"));

        execute("ALTER TABLE " + table + " SET UNLOGGED");
        write(fenced(), 1, "1");
        assertThat(events()).containsExactly("1");
    }

    @Test
    void refusesAnUnloggedPartitionBesideALoggedOne() throws Exception {
        execute("CREATE TABLE " + table
                + " (sequence bigint, ordinal int, time timestamp, type text, event json) PARTITION BY RANGE (sequence);"
                + " CREATE UNLOGGED TABLE part PARTITION OF " + table + " DEFAULT");
        write(fenced(), 1, "1");

        execute("CREATE TABLE logged_part PARTITION OF " + table + " FOR VALUES FROM (10) TO (20)");
        assertFails(Kind.PERMANENT, "ALTER TABLE part SET LOGGED", this::fenced);
    }

    @Test
    void refusesAReadModelThatACrashWouldEmptyInPart() throws Exception {
        String other = table + "_other";
        execute("CREATE TABLE " + table + " (n int); CREATE UNLOGGED TABLE " + other + " (n int)");
        JdbcSink sink = fencedModel("INSERT INTO " + table + " VALUES (1); INSERT INTO " + other + " VALUES (1)");
        assertFails(Kind.PERMANENT, "ALTER TABLE " + other + " SET LOGGED", () -> write(sink, 1));

        execute("ALTER TABLE " + other + " SET LOGGED; ALTER TABLE " + table + " SET UNLOGGED; ALTER TABLE " + table
                + "_position SET UNLOGGED");
        assertFails(Kind.PERMANENT, "but not " + other, () -> write(sink, 1));

        execute("ALTER TABLE " + other + " SET UNLOGGED");
        write(sink, 1);
        assertThat(column("SELECT n FROM " + other)).containsExactly("1");
    }

    @Test
    void acceptsAReadModelThatKeepsNothingInItsUnloggedTables() throws Exception {
        execute("CREATE TABLE " + table + " (n int); CREATE UNLOGGED TABLE staging (n int);"
                + " CREATE UNLOGGED TABLE factors AS SELECT 2 AS factor");

        write(
                fencedModel("CREATE TEMPORARY TABLE batch AS SELECT 3 AS n; INSERT INTO staging TABLE batch;"
                        + " INSERT INTO " + table + " SELECT n * factor FROM staging, factors; DELETE FROM staging"),
                1);

        assertThat(column("SELECT n FROM " + table)).containsExactly("6");
    }

    @Test
    void stopsOnceACrashHasEmptiedASeededReadModelUntilItGetsANewDump() throws Exception {
        createUnloggedModel();
        execute("INSERT INTO " + table + " VALUES (90); COMMENT ON TABLE " + table + "_position IS 'Ann''s {table}?'");
        JdbcSink running = fencedCounter();
        write(running, 91);

        postgres.kill();
        postgres.start();
        running.disconnect();
        running.fence();

        assertFails(Kind.PERMANENT, "has lost its position", () -> write(running, 91));
        assertFails(Kind.PERMANENT, "from=91", () -> write(fencedCounter(), 91));
        assertFails(Kind.PERMANENT, "from=95", () -> write(fencedCounter(), 95));
        execute("INSERT INTO " + table + " VALUES (100)");
        assertFails(Kind.PERMANENT, "from=91", () -> write(fencedCounter(), 91));
        write(fencedCounter(), 101);
        assertThat(column("SELECT sum(n) FROM " + table)).containsExactly("101");
        assertThat(column("SELECT obj_description('" + table + "_position'::regclass)"))
                .containsExactly("Ann's {table}? [dsfm_export default from 101]");
    }

    @Test
    void stopsIfACrashRemovesTheDumpBeforeTheFirstBatch() throws Exception {
        createUnloggedModel();
        execute("INSERT INTO " + table + " VALUES (90)");
        fencedCounter();

        emptyModel();

        assertFails(Kind.PERMANENT, "from=91", () -> write(fencedCounter(), 91));
        execute("INSERT INTO " + table + " VALUES (90)");
        write(fencedCounter(), 91);
    }

    @Test
    void anUnloggedReadModelStartsEmptyAnywhereButIsRebuiltOnlyFromTheFirstSequence() throws Exception {
        createUnloggedModel();
        write(fencedCounter(), 91);

        emptyModel();
        write(fencedCounter(), 1);
        emptyModel();
        assertFails(
                Kind.PERMANENT, "COMMENT ON TABLE " + table + "_position IS NULL", () -> write(fencedCounter(), 91));

        execute("COMMENT ON TABLE " + table + "_position IS NULL");
        write(fencedCounter(), 91);
    }

    @Test
    void protectsAnUnloggedReadModelThatAnEarlierVersionHasStarted() throws Exception {
        createUnloggedModel();
        write(fencedCounter(), 91);
        execute("COMMENT ON TABLE " + table + "_position IS NULL");
        fencedCounter().write(List.of(), at(91));

        emptyModel();

        assertFails(Kind.PERMANENT, "has lost its position", () -> write(fencedCounter(), 91));
    }

    @Test
    void aUserThatCannotRecordTheStartDoesNotContinueAnEmptyUnloggedReadModel() throws Exception {
        createUnloggedModel();
        String role = table + "_writer";
        execute("CREATE ROLE " + role + "; GRANT ALL ON " + table + ", " + table + "_position TO " + role);
        JdbcSink sink = closeLater(JdbcSink.builder(() -> {
                    Connection connection = connect();
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("SET ROLE " + role);
                    }
                    return connection;
                })
                .readModel(table, (connection, results) -> {}));
        sink.fence();
        assertFails(Kind.PERMANENT, "the owner of " + table + "_position", () -> write(sink, 91));

        execute("INSERT INTO " + table + " VALUES (90)");
        write(sink, 91);
    }

    private void createUnloggedModel() throws Exception {
        fencedCounter();
        execute("CREATE UNLOGGED TABLE " + table + " (n int); ALTER TABLE " + table + "_position SET UNLOGGED");
    }

    /** Has the effect of a crash. */
    private void emptyModel() throws Exception {
        execute("TRUNCATE " + table + ", " + table + "_position");
    }

    private JdbcSink fencedCounter() throws SinkException {
        return fencedModel("INSERT INTO " + table + " VALUES (1)");
    }

    private JdbcSink fencedModel(String statements) throws SinkException {
        JdbcSink sink = closeLater(JdbcSink.builder(this::connect).readModel(table, (connection, results) -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(statements);
            }
        }));
        sink.fence();
        return sink;
    }

    private static boolean tryFence(JdbcSink sink) {
        try {
            sink.fence();
            return true;
        } catch (SinkException e) {
            assertThat(e.kind()).isEqualTo(Kind.TRANSIENT);
            return false;
        }
    }

    @Test
    void noticesAnErrorThatTheWriterSwallowed() throws Exception {
        JdbcSink sink = closeLater(JdbcSink.builder(
                        () -> DriverManager.getConnection(postgres.url(), Postgres.USER, Postgres.PASSWORD))
                .readModel(table, (connection, results) -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("SELECT 1 / 0");
                    } catch (SQLException e) {
                        // the mistake under test
                    }
                }));
        sink.fence();

        assertThatThrownBy(() -> write(sink, 1)).hasMessageContaining("25P02");
    }

    @Test
    void timesOutWhenTheServerDoesNotAnswer() throws Exception {
        JdbcSink sink = closeLater(JdbcSink.builder(this::connect)
                .timeout(Duration.ofSeconds(1))
                .readModel(table, (connection, results) -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("SET statement_timeout = 0");
                        statement.execute("SELECT pg_sleep(600)");
                    }
                }));
        while (!tryFence(sink)) {
            sink.disconnect();
        }

        assertFails(Kind.TRANSIENT, "", () -> write(sink, 1));
    }

    @Test
    void theServerGivesUpOnAReadThatWaitsForALock() throws Exception {
        fenced();
        JdbcSink sink = closeLater(
                JdbcSink.builder(this::connect).timeout(Duration.ofSeconds(1)).events(table, FORMAT));
        try (Connection other = connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("LOCK " + table + "_position");

            assertFails(Kind.TRANSIENT, "", sink::read);

            while (!column("SELECT pid FROM pg_locks WHERE NOT granted").isEmpty()) {
                Thread.sleep(20); // otherwise each retry would use up one more of the server's connections
            }
        }
    }

    @Test
    void aKilledServerIsAnOutage() throws Exception {
        JdbcSink sink = fenced();
        write(sink, 1, "1");
        postgres.kill();
        try {
            assertFails(Kind.TRANSIENT, "", () -> write(sink, 2, "2"));
            sink.disconnect();
            assertFails(Kind.TRANSIENT, "refused", sink::read);
        } finally {
            postgres.start();
        }

        assertThat(sink.fence().position()).isEqualTo(at(1).position());
    }

    @Test
    void mistakesArePermanentAndShowNoPassword() throws Exception {
        String url = postgres.url();
        execute("CREATE ROLE reader LOGIN PASSWORD 'p4ss'");
        assertFails(Kind.PERMANENT, "for user \"***\"", sink(url, "hunter2", "hunter2")::read);
        assertFails(Kind.PERMANENT, "password", sink(url, Postgres.USER, "")::read);
        assertFails(Kind.PERMANENT, "3D000", sink(url + "x", "reader", "p4ss")::read);
        assertFails(Kind.PERMANENT, "sslmode", sink(url + "?sslmode=x", "reader", "p4ss")::read);

        JdbcSink active = fenced();
        execute("GRANT SELECT ON " + table + " TO reader; GRANT ALL ON " + table + "_position TO reader");
        assertFails(Kind.PERMANENT, "needs SELECT and INSERT", sink(url, "reader", "p4ss")::fence);
        write(active, 1, "1"); // not fenced

        execute("GRANT INSERT ON " + table + " TO reader");
        JdbcSink granted = sink(url, "reader", "p4ss");
        granted.fence();
        write(granted, 2, "2");
    }

    @Test
    void aJsonbColumnKeepsEventsThatItCannotRepresent() throws Exception {
        execute("CREATE TABLE " + table + " (sequence bigint, ordinal int, time timestamp, type text, event jsonb)");
        write(fenced(), 1, "{\"a\":\"\\u0000\"}", "{\"a\":\"\\ud800\"}", "{\"a\":\"\\\\u0000\"}");

        assertThat(column("SELECT coalesce(event->>'@json', event->>'a') FROM " + table + " ORDER BY ordinal"))
                .containsExactly("{\"a\":\"\\u0000\"}", "{\"a\":\"\\ud800\"}", "\\u0000");
        assertThat(column("SELECT DISTINCT time::text FROM " + table)).containsExactly("2030-01-31 18:00:00.123456");
    }

    @Test
    void aLatin1DatabaseGetsEscapes() throws Exception {
        execute("CREATE DATABASE postgres1 ENCODING LATIN1 TEMPLATE template0");
        JdbcSink sink = sink(postgres.url() + "1", Postgres.USER, Postgres.PASSWORD);
        sink.fence();
        write(sink, 1, "\"\u20ac\"");

        assertThat(sink.read()).isEqualTo(at(1));
    }
}
