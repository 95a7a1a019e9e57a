package io.dsfm.export.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.EventFormat;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.Position;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@link JdbcSink} does in every database. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class JdbcSinkContract {

    static final Instant TIME = Instant.parse("2030-01-31T18:00:00.123456789Z");
    static final EventFormat FORMAT =
            result -> IntStream.range(0, result.events().size())
                    .mapToObj(i -> new JsonEvent(
                            result.sequence(),
                            i,
                            TIME,
                            "T'x",
                            new String(result.events().get(i).payload(), UTF_8)))
                    .toList();

    private static final AtomicInteger TABLES = new AtomicInteger();

    final String table = "events" + TABLES.incrementAndGet();
    private final List<JdbcSink> sinks = new ArrayList<>();

    abstract Connection connect() throws SQLException;

    @AfterEach
    void disconnect() {
        sinks.forEach(JdbcSink::disconnect);
    }

    JdbcSink closeLater(JdbcSink sink) {
        sinks.add(sink);
        return sink;
    }

    JdbcSink sink() {
        return closeLater(JdbcSink.builder(this::connect).events(table, FORMAT));
    }

    JdbcSink fenced() throws SinkException {
        JdbcSink sink = sink();
        sink.fence();
        return sink;
    }

    static Checkpoint at(long sequence) {
        return new Checkpoint(new Position("00000000000000aa", sequence, -sequence), "me", 100 + sequence);
    }

    static void write(JdbcSink sink, long sequence, String... events) throws SinkException {
        List<StreamResult.Event> payloads = Stream.of(events)
                .map(json -> new StreamResult.Event(1, json.getBytes(UTF_8)))
                .toList();
        sink.write(
                List.of(new StreamResult(sequence, 0, 0, 1, 1, 0, new byte[0], payloads, new byte[0])), at(sequence));
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> column(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    List<String> events() throws SQLException {
        return column("SELECT event FROM " + table + " ORDER BY sequence, ordinal");
    }

    static void assertFails(Kind kind, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        SinkException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    @Test
    void storesAnyEventWithThePosition() throws Exception {
        String[] events = {
            "{\"a\":\"'); DROP TABLE x; -- ? {table} $1 \\\" \\\\\"}",
            "{\"a\":\"\\u0000 \\ud800 \u00e9 \ud83d\ude00\"}",
            "{\"a\":\"" + "x".repeat(1 << 20) + "\"}"
        };
        assertThat(sink().read()).isEqualTo(Checkpoint.NONE);
        JdbcSink sink = fenced();
        write(sink, 1, events);
        write(sink, 2);

        assertThat(events()).containsExactly(events);
        assertThat(sink().read()).isEqualTo(at(2));
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT time, type FROM " + table)) {
            assertThat(row.next()).isTrue();
            assertThat(row.getObject(1, OffsetDateTime.class).toInstant()).isEqualTo("2030-01-31T18:00:00.123456Z");
            assertThat(row.getString(2)).isEqualTo("T'x");
        }
    }

    @Test
    void aFencedSinkWritesNothing() throws Exception {
        JdbcSink first = fenced();
        write(first, 1, "1");
        assertThat(sink().fence().position()).isEqualTo(at(1).position());

        assertFails(Kind.FENCED, "", () -> write(first, 2, "2"));
        first.disconnect();
        assertThat(events()).containsExactly("1");
    }

    @Test
    void aFailedWriterLeavesNeitherRowsNorPosition() throws Exception {
        execute("CREATE TABLE " + table + " (n INTEGER PRIMARY KEY)");
        JdbcSink sink = closeLater(JdbcSink.builder(this::connect).readModel(table, (connection, results) -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + table + " VALUES (1)");
                statement.execute("INSERT INTO " + table + " VALUES (1)");
            }
        }));
        sink.fence();

        assertFails(Kind.PERMANENT, "23505", () -> write(sink, 1));
        sink.disconnect();
        assertThat(column("SELECT n FROM " + table)).isEmpty();
        assertThat(sink.read().position()).isNull();
    }

    @Test
    void abandonsALoginThatHangsAndClosesItsConnectionLater() throws Exception {
        CompletableFuture<Connection> login = new CompletableFuture<>();
        JdbcSink sink = closeLater(
                JdbcSink.builder(login::join).timeout(Duration.ofMillis(50)).events(table, FORMAT));

        assertFails(Kind.TRANSIENT, "no answer: timeoutMillis=50", sink::read);

        Connection late = connect();
        login.complete(late);
        while (!late.isClosed()) {
            Thread.sleep(1);
        }
    }

    @Test
    void acceptsPruningButNotAnEmptiedOrDroppedTable() throws Exception {
        JdbcSink sink = fenced();
        write(sink, 1, "1");
        write(sink, 2, "2");
        execute("DELETE FROM " + table + " WHERE sequence < 2");
        write(sink, 3);
        execute("DELETE FROM " + table);
        assertFails(Kind.PERMANENT, "it is empty", () -> write(sink, 4, "4"));
        sink.disconnect();

        assertFails(Kind.PERMANENT, "start with --from 1; or, to continue without those events, --from 3", sink::fence);
        sink.disconnect();
        execute("DROP TABLE " + table);
        assertFails(Kind.PERMANENT, "it was dropped", sink::fence);

        execute("DROP TABLE " + table + "_position");
        write(fenced(), 1, "1");
        assertThat(events()).containsExactly("1");
    }

    @Test
    void doesNotRepeatEventsAfterLosingThePosition() throws Exception {
        JdbcSink sink = fenced();
        write(sink, 2, "2");
        execute("DROP TABLE " + table + "_position");
        assertFails(Kind.TRANSIENT, "was dropped", () -> write(sink, 3, "3"));
        sink.disconnect();

        assertThat(sink.fence().position()).isNull();
        assertFails(Kind.PERMANENT, "--from 3", () -> write(sink, 1));
        sink.disconnect();
        write(fenced(), 3, "3");
        assertThat(events()).containsExactly("2", "3");
    }

    @Test
    void twoGroupsShareAReadModelButNoTableOfEvents() throws Exception {
        Checkpoint ofOtherGroup = new Checkpoint(new Position("00000000000000bb", 1, 1), "other", 1);
        JdbcSink.Builder other = JdbcSink.builder(this::connect).name("other");
        JdbcSink events = closeLater(other.events(table, FORMAT));
        events.fence();
        events.write(List.of(), ofOtherGroup);

        assertFails(Kind.PERMANENT, "name=other, groupId=00000000000000bb", () -> write(fenced(), 2, "2"));
        disconnect();
        assertThat(events()).isEmpty();

        JdbcSink model = closeLater(JdbcSink.builder(this::connect).readModel(table, (connection, results) -> {}));
        model.fence();
        write(model, 2, "2");
        assertThat(model.read()).isEqualTo(at(2));
    }

    @Test
    void refusesATableWithOtherColumns() throws Exception {
        execute("CREATE TABLE " + table + " (id INTEGER)");

        assertFails(Kind.PERMANENT, "found [id]; accepted: [sequence,", this::fenced);
    }

    @Test
    void acceptsOnlyPlainNamesAndQuotesThem() throws Exception {
        for (String name : List.of("", "a b", "a;--", "a\"", "1a", "a.b.c", "a".repeat(55))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> JdbcSink.builder(this::connect).events(name, FORMAT));
        }
        JdbcSink sink = closeLater(JdbcSink.builder(this::connect).events("Public.Order", FORMAT));
        sink.fence();
        write(sink, 1, "1");

        assertThat(column("SELECT sequence FROM order_position")).containsExactly("1");
    }
}
