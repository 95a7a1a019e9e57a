package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.export.system.shelves.Count;
import io.dsfm.export.system.shelves.FillRequest;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.embedded.NodeBuilder;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.restore.LostHistory;
import io.dsfm.service.Keys;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A node with {@link Shelves}, a schema of a PostgreSQL server, and the {@code dsfm export} processes between them. */
final class MirrorFixture implements AutoCloseable {

    private final List<Integer> ports = FreePorts.find(2);
    private final List<Child> exporters = new ArrayList<>();
    private final StateMachineProvider variant = Services.variant(Shelves.class, "heap");
    private final Postgres postgres;
    private final Path directory;
    private final String schema;
    private EmbeddedNode node;
    private GroupClient client;
    private Connection connection;
    private long sequence;

    MirrorFixture(Postgres postgres, Path directory, String schema) throws Exception {
        this.postgres = postgres;
        this.directory = directory;
        this.schema = schema;
        connection = connect();
        execute("CREATE SCHEMA " + schema + "; CREATE ROLE " + role() + " LOGIN PASSWORD $$" + Postgres.PASSWORD + "$$;"
                + " GRANT USAGE, CREATE ON SCHEMA " + schema + " TO " + role() + ";"
                + " ALTER ROLE " + role() + " SET default_transaction_isolation = 'repeatable read'");
        startNode(directory.resolve("n1"));
    }

    void startNode(Path data) throws Exception {
        connectTo(node("shelves", data).start());
    }

    /** Replaces the node with one of a new group. */
    void restore(byte[] backup, String group) throws Exception {
        stopNode();
        connectTo(WorkerIT.startRestored(node(group, directory.resolve(group)), variant, backup));
    }

    byte[] backUp() throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        RecoverableData.of(node.config().dataDirectory()).backUp(backup);
        return backup.toByteArray();
    }

    String groupId() {
        try (TableView view = TableView.open(client)) {
            return view.groupId();
        }
    }

    private NodeBuilder node(String group, Path data) {
        return EmbeddedNode.builder()
                .group(group)
                .node("n1")
                .dataDirectory(data)
                .member("n1", "127.0.0.1:" + ports.get(0), address())
                .variants(variant);
    }

    private void connectTo(EmbeddedNode started) throws Exception {
        node = started;
        node.awaitReady(Await.TIMEOUT);
        client =
                GroupClient.connect(node.clientOptions().deadline(Await.TIMEOUT).build());
    }

    void stopNode() {
        client.close();
        node.close();
    }

    /** Stops the node, and leaves it as a restore by version 1.1 would: in a new era, without ancestors. */
    void stopNodeAsRestored() throws IOException {
        stopNode();
        LostHistory.mark(node.config(), 0);
    }

    void submit(String method, Message request) {
        Result result = client.submit(new Envelope(method, request.toByteArray()).encode())
                .join();
        assertThat(Reply.decode(ByteBuffer.wrap(result.reply())).code()).isNull();
        sequence = result.sequence();
    }

    void fill(long from, long to, long count) {
        submit(
                "Fill",
                FillRequest.newBuilder().setFrom(from).setTo(to).setCount(count).build());
    }

    /** Makes the node forget which rows were written so far. */
    void churn() {
        for (int from = 0; from < Shelves.CHURN_WRITES; from += 1_000) {
            submit(
                    "Churn",
                    FillRequest.newBuilder().setFrom(from).setTo(from + 1_000).build());
        }
    }

    Child export(String... options) throws IOException {
        return exportAs(role(), url(), options);
    }

    /** Takes the options that name the groups too. */
    Child exportFrom(String source, String... options) throws IOException {
        return start(source, role(), url(), options);
    }

    Child exportAs(String user, String url, String... options) throws IOException {
        return start("--nodes=" + address(), user, url, options);
    }

    private Child start(String source, String user, String url, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "export", source, "--jdbc=" + url, "--user=" + user, "--password-file=" + postgres.passwordFile()));
        arguments.addAll(List.of(options));
        Path log = directory.resolve("exporter-" + exporters.size() + ".log");
        Child exporter = new Child(Launcher.dsfm(Launcher.QUICK_START, arguments), log);
        exporters.add(exporter);
        return exporter;
    }

    /** Waits until the mirror names the last submitted input. */
    void awaitMirrored(Child exporter) throws Exception {
        Await.until("sequence " + sequence, () -> {
            exporter.requireAlive();
            return !rows("SELECT WHERE to_regclass('dsfm_mirror') IS NOT NULL").isEmpty()
                    && !rows("SELECT FROM dsfm_mirror WHERE layout IS NOT NULL AND sequence = " + sequence)
                            .isEmpty();
        });
    }

    /** Waits for the mirror, and compares the table {@code counts} with the service's. */
    void assertCountsEqual(Child exporter) throws Exception {
        awaitMirrored(exporter);
        List<String> expected = new ArrayList<>();
        try (TableView view = TableView.open(client)) {
            for (TableView.Row row : view.rows("counts")) {
                expected.add(Keys.LONG.decode(row.key()) + "|"
                        + Count.parseFrom(row.value()).getCount());
            }
        }
        assertThat(rows("SELECT key, count FROM counts ORDER BY key")).isEqualTo(expected);
    }

    /** Waits until a query has these rows. Its table or column may not exist yet. */
    void awaitRows(Child exporter, String query, String... expected) throws Exception {
        Await.until(query + " = " + List.of(expected), () -> {
            exporter.requireAlive();
            try {
                return rows(query).equals(List.of(expected));
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.getMessage()).isIn("42P01", "42703");
                return false;
            }
        });
    }

    String url() {
        return postgres.url() + "?currentSchema=" + schema;
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url(), Postgres.USER, Postgres.PASSWORD);
    }

    void restartPostgres() throws Exception {
        connection.close();
        postgres.kill();
        postgres.start();
        connection = connect();
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> rows(String query) throws SQLException {
        return rows(connection, query);
    }

    /** Returns each row's values, joined by bars. */
    static List<String> rows(Connection connection, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                List<String> values = new ArrayList<>();
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                    values.add(row.getString(column));
                }
                rows.add(String.join("|", values));
            }
        }
        return rows;
    }

    /** Has only the privileges that the guide names. */
    private String role() {
        return schema + "_writer";
    }

    private String address() {
        return "127.0.0.1:" + ports.get(1);
    }

    @Override
    public void close() throws SQLException {
        exporters.forEach(Child::close);
        stopNode();
        connection.close();
    }
}
