package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.dsfm.demo.ColdNodes;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.service.Keys;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mirrors the sample ledger into PostgreSQL under load, through a leader kill, a killed exporter and a deploy that adds a
 * field. A SQL loop finds the same total in every read.
 */
@ExtendWith(ColdNodes.class)
@Timeout(900)
@Tag("extended")
final class LedgerMirrorIT {

    /** A copy has several pages. */
    private static final int ACCOUNTS = 5_000;

    private static final int PER_SECOND = 200;
    private static final int WINDOW = 1_024;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 50;
    private static final String SEQUENCE = "SELECT sequence FROM dsfm_mirror";

    private static final String MIGRATION = """
            @Migration
            public void migrate(int fromVersion) {
                accounts.put(1L, accounts.get(1L).toBuilder().setChanges(-7).build());
            }
            """;

    @TempDir
    private Path directory;

    private final List<Program> programs = new ArrayList<>();
    private Postgres postgres;
    private LocalCluster cluster;
    private GroupClient client;
    private LedgerLoad load;
    private Program exporter;
    private FutureTask<Double> transfers;
    private FutureTask<Long> reads;

    /** The sequence of the SQL loop's last read. */
    private volatile long readSequence;

    private volatile boolean isStopped;

    @Test
    void everyReadFindsTheSameTotalThroughKillsAndDeploys() throws Exception {
        Installation.linkInto(directory);
        LedgerJars jars = new LedgerJars(directory.resolve("jars"));
        InstanceProfile first = InstanceProfile.of("heap").from(jars.first());
        ClusterOptions options = ClusterOptions.of(
                        "ledger", directory.resolve("group"), Collections.nCopies(3, List.of("heap")))
                .withConfiguration(config -> config.withInstances(List.of(first))
                        .with(config.network().withDeploy(true)));
        try (Postgres server = Postgres.create();
                LocalCluster started = LocalCluster.start(options);
                GroupClient connected = GroupClient.connect(
                        new ClientOptions(started.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT))) {
            postgres = server;
            cluster = started;
            client = connected;
            cluster.awaitReady(TIMEOUT);
            load = new LedgerLoad(client, WINDOW, ACCOUNTS, PER_SECOND);
            load.openAccounts();
            transfers = inBackground(load::transfer);
            try {
                mirrorThroughFaults(jars.second());
                migrateAndGoBack(jars);
            } finally {
                load.stop();
                isStopped = true;
                programs.forEach(Program::close);
            }
            assertThat(reads.get()).isPositive();
            assertThat(cluster.deaths()).isEmpty();
        }
    }

    private void mirrorThroughFaults(Path secondJar) throws Exception {
        exporter = export();
        exporter.await("copied all rows", 1);
        long copies = exporter.count("copying all rows"); // an election during the first copy restarts it
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE VIEW total AS SELECT sum(cents) FROM accounts");
        }
        reads = inBackground(this::readTotals);
        awaitProgress();

        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        leader.kill();
        leader.awaitExit();
        awaitProgress();
        leader.restart();
        assertThat(exporter.count("copying all rows"))
                .as(exporter.output())
                .isPositive()
                .isEqualTo(copies);

        exporter.process().destroyForcibly().waitFor();
        exporter = export();
        awaitProgress();
        assertThat(exporter.output()).doesNotContain("copying all rows");

        cluster.awaitReady(TIMEOUT);
        try (Connection report = postgres.connect()) {
            report.setAutoCommit(false);
            column(report, "TABLE total"); // holds a lock, for which the new column must wait
            deploy(secondJar);
            exporter.await("another session holds a lock", 1);
        }
        awaitProgress();

        load.stop();
        transfers.get();
        assertEqualToTheService();
    }

    /** A migration's writes arrive as changes, and a version without a field empties its column. */
    private void migrateAndGoBack(LedgerJars jars) throws Exception {
        long copies = exporter.count("copying all rows");
        Path third = jars.edited(
                3,
                proto -> proto.replace(
                        "Account { int64 id = 1; int64 cents = 2;",
                        "Account { int64 id = 1; int64 cents = 2; int64 changes = 3;"),
                code -> code.replace("    public Ledger(", MIGRATION + "    public Ledger("));
        deploy(third);
        try (Connection connection = postgres.connect()) {
            awaitValue(connection, "SELECT count(*) FROM accounts WHERE changes = -7", 1);
            assertThat(exporter.count("copying all rows")).isEqualTo(copies);

            deploy(directory.resolve("jars/ledger-1.jar"));
            awaitValue(connection, "SELECT count(*) FROM accounts WHERE changes IS NULL", ACCOUNTS);
        }
    }

    private void deploy(Path jar) throws Exception {
        dsfm("deploy", jar.toString(), "--no-shadow", "--activate", "--deadline=3m")
                .finish();
    }

    private void awaitValue(Connection connection, String query, long value) throws Exception {
        await(query, () -> column(connection, query).get(0) == value);
    }

    /** Alternates between one statement under READ COMMITTED, and several under REPEATABLE READ. */
    private long readTotals() throws SQLException, InterruptedException {
        long count = 0;
        try (Connection connection = postgres.connect()) {
            connection.setAutoCommit(false);
            for (; !isStopped; count++) {
                boolean isRepeatable = count % 2 == 0;
                connection.setTransactionIsolation(
                        isRepeatable ? Connection.TRANSACTION_REPEATABLE_READ : Connection.TRANSACTION_READ_COMMITTED);
                long sequence = column(connection, SEQUENCE).get(0);
                long total = isRepeatable
                        ? column(connection, "SELECT sum(cents) FROM accounts WHERE key % 2 = 0")
                                        .get(0)
                                + column(connection, "SELECT sum(cents) FROM accounts WHERE key % 2 = 1")
                                        .get(0)
                        : column(connection, "TABLE total").get(0);
                connection.commit();
                assertThat(total)
                        .as("the total at sequence %d", sequence)
                        .isEqualTo(ACCOUNTS * LedgerLoad.OPENING_CENTS);
                assertThat(sequence).isGreaterThanOrEqualTo(readSequence);
                readSequence = sequence;
                Thread.sleep(POLL_MILLIS);
            }
        }
        return count;
    }

    /** Waits until the SQL loop has read a second's worth of transfers that come after now. */
    private void awaitProgress() throws Exception {
        awaitRead(groupSequence() + PER_SECOND);
    }

    /** Opens views until one succeeds, because a failover may end the first. */
    private long groupSequence() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try (TableView view = TableView.open(client)) {
                return view.sequence();
            } catch (GroupClientException e) {
                assertThat(System.nanoTime() - startNanos).as(e.toString()).isLessThan(TIMEOUT.toNanos());
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private void awaitRead(long sequence) throws Exception {
        await("sequence " + sequence, () -> readSequence >= sequence);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        while (!condition.call()) {
            for (FutureTask<?> task : List.of(reads, transfers)) {
                if (task.isDone()) {
                    task.get(); // throws if it has found a wrong value
                }
            }
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new AssertionError("gave up waiting for " + what + ": " + exporter.output());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void assertEqualToTheService() throws Exception {
        List<Long> expected = new ArrayList<>();
        awaitRead(groupSequence());
        try (TableView view = TableView.open(client)) {
            for (TableView.Row row : view.rows("accounts")) {
                UnknownFieldSet account = UnknownFieldSet.parseFrom(row.value());
                expected.add(Keys.LONG.decode(row.key()));
                for (int field = 1; field <= 3; field++) {
                    expected.add(account.getField(field).getVarintList().stream()
                            .findFirst()
                            .orElse(0L));
                }
            }
        }
        try (Connection connection = postgres.connect()) {
            assertThat(
                            column(
                                    connection,
                                    "SELECT unnest(ARRAY[key, id, cents, coalesce(changes, -1)]) FROM (SELECT * FROM accounts ORDER BY key) a"))
                    .isEqualTo(expected);
            assertThat(column(connection, "SELECT sum(changes) FROM accounts").get(0))
                    .isPositive();
        }
    }

    private static List<Long> column(Connection connection, String query) throws SQLException {
        List<Long> values = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                values.add(row.getLong(1));
            }
        }
        return values;
    }

    private Program export() throws IOException {
        return dsfm(
                "export",
                "--tables=accounts",
                "--jdbc=" + postgres.url(),
                "--user=" + Postgres.USER,
                "--password-file=" + postgres.passwordFile());
    }

    private Program dsfm(String... arguments) throws IOException {
        String nodes =
                cluster.clientAddresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of("./dsfm"));
        command.addAll(List.of(arguments));
        Map<String, String> environment = new HashMap<>(Installation.ENVIRONMENT);
        environment.put("DSFM_NODES", nodes);
        Program program = new Workspace(directory).start(environment, command.toArray(String[]::new));
        programs.add(program);
        return program;
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
