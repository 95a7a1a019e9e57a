package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UInt64Value;
import com.google.protobuf.Value;
import io.dsfm.export.jdbc.Postgres;
import io.dsfm.export.system.shelves.Color;
import io.dsfm.export.system.shelves.Item;
import io.dsfm.export.system.shelves.Part;
import io.dsfm.export.system.shelves.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm export --tables} between a real node and a real PostgreSQL. Each test has its own schema. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MirrorIT {

    private static final String ITEMS = "\"Order-Items.v1\"";
    private static final String TOTAL = "SELECT sum(count) FROM counts";

    /** Makes every page of a copy outlast its view, and holds back those after the number in {@code gate}. */
    private static final String GATE = """
            CREATE SEQUENCE pages;
            CREATE TABLE gate AS SELECT 0 AS allowed;
            CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
              IF current_query() NOT LIKE '%CONFLICT%' THEN
                PERFORM nextval('pages'), pg_sleep(1.05);
                WHILE currval('pages') > (TABLE gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
              END IF;
              RETURN NULL;
            END $$;
            CREATE TRIGGER hold AFTER INSERT ON counts EXECUTE FUNCTION hold()
            """;

    private static final String OPEN_GATE = "UPDATE gate SET allowed = 1000";

    private Postgres postgres;
    private int schemas;
    private Path directory;
    private MirrorFixture mirror;

    @BeforeAll
    void startPostgres() throws Exception {
        postgres = Postgres.create();
    }

    @AfterAll
    void stopPostgres() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws Exception {
        directory = temporary;
        mirror = new MirrorFixture(postgres, directory, "test" + ++schemas);
    }

    @AfterEach
    void stop() throws Exception {
        mirror.close();
    }

    @Test
    void everyTypeAndNameKeepsItsValueInTheCopyAndInChanges() throws Exception {
        put("copied", extremes());
        Child exporter = mirror.export("--tables=Order-Items.v1,excluded,user");
        mirror.awaitMirrored(exporter);
        put("changed", Item.newBuilder().setRight("first").setMaybe(7));
        put("nul\0", Item.newBuilder());
        put("nul\uffff0", Item.newBuilder());
        put("deleted\0", Item.newBuilder());
        mirror.awaitMirrored(exporter);
        put("changed", extremes());
        put("nul\0", Item.newBuilder());
        put(
                "odd",
                Item.newBuilder()
                        .setColorValue(9)
                        .setRatio(Float.NEGATIVE_INFINITY)
                        .setWeight(Double.MIN_VALUE)
                        .setAt(Timestamp.newBuilder().setSeconds(Long.MAX_VALUE))
                        .setSpan(Duration.newBuilder().setSeconds(Long.MIN_VALUE)));
        mirror.submit("Put", PutRequest.newBuilder().setName("deleted\0").build());
        mirror.awaitMirrored(exporter);

        mirror.execute("SET TimeZone = 'UTC'");
        String expected = "-1|\\x00ff|-2147483648|4294967295|-9223372036854775808|18446744073709551615|1e-45|NaN|t|"
                + "'\"{a,b}\\u0000 NULL \ud83d\ude00\uffff0|\\x005c|BLUE|0001-01-01 00:00:00.999999+00|-87660000:00:00.000001|"
                + "18446744073709551615|0|0|null|{\"size\": \"18446744073709551615\", \"label\": \"\\\\u0000\uffff0\"}|"
                + "[0.1, \"NaN\"]|{\"\uffff0\": \"a\", \"\uffff\uffff0\": \"b\"}|{\"n\": 1}|1|2|3|4";
        assertThat(mirror.rows("SELECT * FROM " + ITEMS + " WHERE key1 IN ('changed', 'copied') ORDER BY key1"))
                .containsExactly("changed|" + expected, "copied|" + expected);
        assertThat(mirror.rows("SELECT * FROM " + ITEMS + " WHERE key1 = 'nul\uffff0'"))
                .containsExactly(
                        "nul\uffff0|-1|\\x00ff|0|0|0|0|0|0|f||\\x|RED|null|null|null|null|null|null|null|[]|{}|null|0|0|0|0");
        assertThat(mirror.rows("SELECT color, ratio, weight, at, span, xmin_, \"mixedCase\" FROM " + ITEMS
                        + " WHERE key1 = 'odd'"))
                .containsExactly("9|-Infinity|5e-324|infinity|null|0|0");
        assertThat(mirror.rows("SELECT * FROM \"user\""))
                .containsExactlyInAnyOrder("changed", "copied", "nul\uffff0", "nul\uffff\uffff0", "odd");
        assertThat(mirror.rows("SELECT value FROM excluded WHERE key = 'changed'"))
                .containsExactly("0001-01-01 00:00:00.999999+00");
        assertThat(lines(exporter, "copied all rows")).isEqualTo(1);
    }

    private static Item.Builder extremes() {
        return Item.newBuilder()
                .setSmall(Integer.MIN_VALUE)
                .setUnsigned(-1)
                .setBig(Long.MIN_VALUE)
                .setHuge(-1)
                .setRatio(Float.MIN_VALUE)
                .setWeight(Double.NaN)
                .setFlag(true)
                .setSelect("'\"{a,b}\\u0000 NULL \ud83d\ude00\0")
                .setRaw(ByteString.copyFromUtf8("\0\\"))
                .setColor(Color.BLUE)
                .setAt(Timestamp.newBuilder().setSeconds(-62_135_596_800L).setNanos(999_999_999))
                .setSpan(Duration.newBuilder().setSeconds(-315_576_000_000L).setNanos(-1_999))
                .setWrapped(UInt64Value.of(-1))
                .setMaybe(0)
                .setLeft(0)
                .setPart(Part.newBuilder().setLabel("\\u0000\0").setSize(-1))
                .addAllSamples(List.of(0.1, Double.NaN))
                .putLabels("\0", "a")
                .putLabels("\uffff0", "b")
                .setFree(Struct.newBuilder()
                        .putFields("n", Value.newBuilder().setNumberValue(1).build()))
                .setXmin(1)
                .setMixedCase(2)
                .setANameThatIsLongerThanTheSixtyThreeBytesOfPostgresqlOne(3)
                .setANameThatIsLongerThanTheSixtyThreeBytesOfPostgresqlTwo(4);
    }

    @Test
    void aNewCopyKeepsUsersObjectsAndReadersAndFollowsWritesWhileItRuns() throws Exception {
        mirror.fill(0, 5_000, 1);
        Child exporter = mirror.export("--tables=counts", "--exclude=counts.secret,counts.later?");
        mirror.assertCountsEqual(exporter);
        assertThat(mirror.rows("SELECT * FROM counts WHERE key = 0")).containsExactly("0|1|k");
        mirror.execute("CREATE VIEW total AS " + TOTAL + "; CREATE INDEX by_count ON counts (count);"
                + " GRANT SELECT ON counts TO PUBLIC; " + GATE);

        try (Connection report = mirror.connect()) {
            report.setAutoCommit(false);
            report.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            MirrorFixture.rows(report, "SELECT 1"); // takes the snapshot, but no lock
            exporter.suspend();
            mirror.fill(0, 5_000, 2);
            mirror.churn();
            exporter.resume();
            awaitPage(exporter, 1);

            mirror.fill(0, 5_000, 3);
            mirror.churn(); // the copy itself falls behind, and starts again
            mirror.execute("UPDATE gate SET allowed = 1");
            awaitPage(exporter, 2);
            assertThat(mirror.rows("TABLE total")).containsExactly("5000");
            mirror.fill(-10, 10, 4);
            mirror.fill(100, 200, 0);
            mirror.fill(1_990, 2_010, 5);
            mirror.fill(4_000, 4_100, 0);
            mirror.execute(OPEN_GATE);
            mirror.assertCountsEqual(exporter);
            assertThat(MirrorFixture.rows(report, TOTAL)).containsExactly("5000");
        }
        assertThat(mirror.rows("TABLE total")).isEqualTo(mirror.rows(TOTAL));
        assertThat(mirror.rows("SELECT to_regclass('by_count'), has_table_privilege('public', 'counts', 'SELECT')"))
                .containsExactly("by_count|t");

        mirror.execute("CREATE TABLE notes (key bigint REFERENCES counts ON DELETE CASCADE);"
                + " INSERT INTO notes VALUES (0); DELETE FROM dsfm_mirror");
        assertThat(failure(exporter, 1)).contains("notes_key_fkey");
        assertThat(mirror.rows("TABLE notes")).containsExactly("0");
    }

    @Test
    void aNewCopyKeepsTheValuesInUsersColumnsAndEmptiesThoseOfFormerFields() throws Exception {
        mirror.fill(0, 3_000, 1); // more than one page
        Child first = mirror.export("--tables=counts");
        mirror.assertCountsEqual(first);
        first.terminate();
        // As version 1.1 left it, apart from a user's comment.
        mirror.execute("COMMENT ON COLUMN counts.key IS NULL; COMMENT ON COLUMN counts.key_ IS NULL;"
                + " COMMENT ON COLUMN counts.secret IS NULL; COMMENT ON COLUMN counts.count IS 'Who''s asking?'");
        mirror.execute("ALTER TABLE counts ADD note text NOT NULL DEFAULT 'new',"
                + " ADD id int GENERATED ALWAYS AS IDENTITY, ADD twice bigint GENERATED ALWAYS AS (2 * count) STORED;"
                + " UPDATE counts SET note = 'of ' || key");
        String ids = "SELECT id FROM counts WHERE key > 0 ORDER BY key";
        List<String> idsBefore = mirror.rows(ids);
        mirror.fill(-1, 2, 2);
        mirror.fill(0, 1, 0);

        Child second = updateDuringACopy("UPDATE counts SET note = 'late' WHERE key = 2", "--exclude=counts.secret");

        mirror.assertCountsEqual(second);
        String sample = "SELECT key, note, twice, secret FROM counts WHERE key < 3 OR key = 2999 ORDER BY key";
        String[] expected = {"-1|new|4|null", "1|of 1|4|null", "2|late|2|null", "2999|of 2999|2|null"};
        assertThat(mirror.rows(sample)).containsExactly(expected);
        assertThat(mirror.rows("SELECT col_description('counts'::regclass, 2)"))
                .containsExactly("Who's asking? [dsfm_mirror]");

        // Like the column of a field that a restored group has never had.
        mirror.execute("ALTER TABLE counts RENAME key_ TO later");
        mirror.awaitRows(second, "SELECT DISTINCT key_, later FROM counts", "k|null");
        assertThat(mirror.rows(sample)).containsExactly(expected);
        assertThat(mirror.rows(ids)).isEqualTo(idsBefore);
    }

    /** Starts an exporter, and runs a statement after its copy has deleted the rows. */
    private Child updateDuringACopy(String statement, String option) throws Exception {
        String waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted";
        mirror.execute("""
                SELECT pg_advisory_lock(1);
                CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
                  AS $$ BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END $$;
                CREATE TRIGGER hold AFTER DELETE ON counts EXECUTE FUNCTION hold()
                """);
        Child exporter = mirror.export("--tables=counts", option);
        mirror.awaitRows(exporter, waiting + " AND locktype = 'advisory'", "1");
        try (Connection user = mirror.connect()) {
            FutureTask<List<String>> update =
                    new FutureTask<>(() -> MirrorFixture.rows(user, statement + " RETURNING key"));
            new Thread(update).start();
            mirror.awaitRows(exporter, waiting, "2");
            mirror.execute("SELECT pg_advisory_unlock(1)");
            assertThat(update.get()).as("updated rows").isNotEmpty();
        }
        return exporter;
    }

    @Test
    void refusesToOverwriteAUsersColumnThatHasTheNameOfAField() throws Exception {
        mirror.fill(0, 1, 1);
        Child exporter = mirror.export("--tables=counts", "--exclude=counts.secret");
        mirror.assertCountsEqual(exporter);
        mirror.execute("COMMENT ON COLUMN counts.count IS 'How many'");
        mirror.awaitRows(exporter, "SELECT col_description('counts'::regclass, 2)", "How many [dsfm_mirror]");
        mirror.execute("ALTER TABLE counts ADD secret text; UPDATE counts SET secret = 'mine'");

        mirror.execute("UPDATE dsfm_mirror SET layout = NULL");
        assertThat(failure(exporter, 1)).contains("column=secret", "rename the column");
        assertThat(failure(mirror.export("--tables=counts"), 1)).contains("column=secret");
        assertThat(mirror.rows("SELECT secret FROM counts")).containsExactly("mine");
    }

    private void awaitPage(Child exporter, int number) throws Exception {
        Await.until("page " + number, () -> {
            exporter.requireAlive();
            return !mirror.rows("SELECT FROM pages WHERE is_called AND last_value >= " + number)
                    .isEmpty();
        });
    }

    @Test
    void followsEitherSideBackInTime() throws Exception {
        mirror.fill(0, 100, 1);
        Child exporter = mirror.export("--tables=counts");
        mirror.assertCountsEqual(exporter);
        mirror.execute("CREATE TABLE old_counts AS TABLE counts; CREATE TABLE old_mirror AS TABLE dsfm_mirror");
        mirror.fill(0, 10, 2);
        mirror.assertCountsEqual(exporter);

        // As after a failover to an asynchronous replica, behind a pool that keeps the connection open.
        mirror.execute(
                "BEGIN; SELECT FROM dsfm_mirror FOR UPDATE; DELETE FROM counts; INSERT INTO counts TABLE old_counts;"
                        + " UPDATE dsfm_mirror SET (sequence, state_digest) = (SELECT sequence, state_digest FROM old_mirror); COMMIT");
        mirror.fill(50, 60, 0);
        mirror.assertCountsEqual(exporter);
        mirror.restartPostgres();
        mirror.fill(60, 70, 3);
        mirror.assertCountsEqual(exporter);
        assertThat(lines(exporter, "copied all rows")).isEqualTo(1);

        // The same group id and the same sequences, but another history.
        mirror.stopNode();
        copy(directory.resolve("n1"), directory.resolve("reverted"));
        mirror.startNode(directory.resolve("n1"));
        mirror.fill(200, 210, 4);
        mirror.assertCountsEqual(exporter);
        exporter.suspend();
        mirror.stopNode();
        mirror.startNode(directory.resolve("reverted"));
        mirror.fill(300, 310, 5);
        mirror.fill(310, 320, 6);
        exporter.resume();
        mirror.assertCountsEqual(exporter);

        // Another group id is accepted only after a restore.
        List<String> total = mirror.rows(TOTAL);
        mirror.stopNode();
        mirror.startNode(directory.resolve("new"));
        mirror.fill(400, 410, 7);
        assertThat(failure(exporter, 1)).contains("was not restored", "DELETE FROM dsfm_mirror");
        assertThat(mirror.rows(TOTAL)).isEqualTo(total);
        mirror.stopNodeAsRestored();
        mirror.startNode(directory.resolve("new"));
        String id = mirror.groupId();
        assertThat(failure(mirror.export("--tables=counts"), 1)).contains("restoredFrom=unknown", "--group-id " + id);
        assertThat(mirror.rows(TOTAL)).isEqualTo(total);
        mirror.awaitRows(mirror.export("--tables=counts", "--group-id=" + id), TOTAL, "70");
    }

    @Test
    void followsARestoredGroupOnlyIfItDescendsFromTheMirroredOne() throws Exception {
        mirror.fill(0, 10, 1);
        String unrelatedId = mirror.groupId();
        byte[] unrelated = mirror.backUp();
        mirror.stopNode();
        mirror.startNode(directory.resolve("mirrored"));
        mirror.fill(0, 10, 2);
        byte[] backup = mirror.backUp();
        try (Child exporter = mirror.export("--tables=counts")) {
            mirror.awaitRows(exporter, TOTAL, "20");
        }

        mirror.restore(unrelated, "unrelated");
        assertThat(failure(mirror.export("--tables=counts"), 1)).contains("restoredFrom=" + unrelatedId);
        assertThat(mirror.rows(TOTAL)).containsExactly("20");

        mirror.restore(backup, "child");
        mirror.fill(10, 20, 3);
        mirror.restore(mirror.backUp(), "grandchild");
        mirror.awaitRows(mirror.export("--tables=counts"), TOTAL, "50");
    }

    @Test
    void shardsShareTablesAndEachKeepsItsOwnRows() throws Exception {
        String sums = "SELECT shard, sum(count) FROM counts GROUP BY shard ORDER BY shard";
        try (ShelfShards shards = new ShelfShards(directory.resolve("live"))) {
            shards.fill(0, 0, 10, 1);
            shards.fill(1, 0, 10, 2);
            Child exporter = mirror.exportFrom(shards.map(), "--tables=counts");
            mirror.awaitRows(exporter, sums, "s0|10", "s1|20");
            assertThat(mirror.rows("SELECT name FROM dsfm_mirror WHERE sequence > 0"))
                    .containsExactlyInAnyOrder("default/s0", "default/s1");

            mirror.execute("ALTER TABLE counts DROP COLUMN count"); // only one shard adds it, but both must fill it
            mirror.awaitRows(exporter, sums, "s0|10", "s1|20");

            mirror.execute("ALTER TABLE counts ADD note text; UPDATE counts SET note = shard");
            shards.stop(1);
            shards.fill(0, 0, 5, 0);
            mirror.awaitRows(exporter, sums, "s0|5", "s1|20");
            mirror.execute("UPDATE counts SET count = 9 WHERE shard = 's0'");
            mirror.execute("DELETE FROM dsfm_mirror WHERE shard = 's0'");
            mirror.awaitRows(exporter, sums, "s0|5", "s1|20");
            assertThat(mirror.rows("SELECT DISTINCT note = shard FROM counts")).containsExactly("t");

            assertThat(failure(mirror.exportFrom(shards.map(), "--shard=s0", "--tables=counts"), 1))
                    .contains("the mirror holds all shards");
        }
    }

    @Test
    @Tag("extended")
    void refusesAnotherShardAndAnotherDeploymentWithTheSameNames() throws Exception {
        try (ShelfShards live = new ShelfShards(directory.resolve("live"));
                ShelfShards test = new ShelfShards(directory.resolve("test"))) {
            live.fill(0, 0, 10, 1);
            live.fill(1, 0, 10, 2);
            Child one = mirror.exportFrom(live.map(), "--shard=s0", "--tables=counts");
            mirror.awaitRows(one, TOTAL, "10");
            assertThat(failure(mirror.exportFrom(live.map(), "--shard=s1", "--tables=counts"), 1))
                    .contains("the tables hold shard s0", "without --shard");
            one.terminate();

            mirror.execute("DROP TABLE counts; DELETE FROM dsfm_mirror");
            Child all = mirror.exportFrom(live.map(), "--tables=counts");
            mirror.awaitRows(all, TOTAL, "30");
            assertThat(failure(mirror.exportFrom(test.map(), "--tables=counts"), 1))
                    .contains("of deployment");
            Child mixed = mirror.exportFrom(live.mapWith(test), "--tables=counts");
            assertThat(mixed.awaitExit()).isIn(1, 2); // depends on the shard that answers first
            assertThat(mixed.log()).contains("of deployment");
            assertThat(mirror.rows(TOTAL)).containsExactly("30");
        }
    }

    @Test
    void swapsValuesOfAUniqueIndex() throws Exception {
        // As version 1.0 created it.
        mirror.execute("CREATE TABLE dsfm_mirror (name text PRIMARY KEY, sequence bigint, tables text[],"
                + " updated_at timestamptz, group_id text, state_digest bigint, layout bigint)");
        mirror.fill(1, 2, 1);
        mirror.fill(2, 3, 2);
        Child exporter = mirror.exportAs(Postgres.USER, mirror.url(), "--tables=counts");
        mirror.assertCountsEqual(exporter);
        mirror.execute("CREATE UNIQUE INDEX by_count ON counts (count)");
        setCountsAtOnce(2, 1);
        mirror.assertCountsEqual(exporter);

        mirror.execute("ALTER TABLE counts ADD \"My note?\" text NOT NULL DEFAULT 'new',"
                + " ADD id int GENERATED ALWAYS AS IDENTITY, ADD twice bigint GENERATED ALWAYS AS (2 * count) STORED;"
                + " UPDATE counts SET \"My note?\" = 'of ' || key");
        String ids = "SELECT id FROM counts WHERE key < 3 ORDER BY key";
        List<String> idsBefore = mirror.rows(ids);
        setCountsAtOnce(1, 2, 3);
        mirror.assertCountsEqual(exporter);
        setCountsAtOnce(2, 1, 0, 3);
        mirror.assertCountsEqual(exporter);
        assertThat(mirror.rows("SELECT key, \"My note?\", twice FROM counts ORDER BY key"))
                .containsExactly("1|of 1|4", "2|of 2|2", "4|new|6");
        assertThat(mirror.rows(ids)).isEqualTo(idsBefore);
        assertThat(lines(exporter, "copied all rows")).isEqualTo(1);
    }

    @Test
    void refillsUnloggedTablesThatHaveLostTheirRows() throws Exception {
        String count = "SELECT count(*) FROM counts";
        mirror.fill(0, 10, 1);
        Child exporter = mirror.export("--tables=counts");
        mirror.assertCountsEqual(exporter);
        mirror.execute("ALTER TABLE counts SET UNLOGGED");
        mirror.fill(10, 20, 1);
        mirror.assertCountsEqual(exporter);
        mirror.restartPostgres();
        mirror.awaitRows(exporter, count, "20");

        // More than one page.
        for (int from = 0; from < 3_000; from += 1_000) {
            mirror.fill(from, from + 1_000, 2);
        }
        mirror.assertCountsEqual(exporter);
        mirror.execute("BEGIN; SELECT FROM dsfm_mirror FOR UPDATE; TRUNCATE counts; COMMIT");
        mirror.awaitRows(exporter, count, "3000");

        // The table is logged again before the mirror sees the loss.
        mirror.execute(
                "BEGIN; SELECT FROM dsfm_mirror FOR UPDATE; TRUNCATE counts; ALTER TABLE counts SET LOGGED; COMMIT");
        mirror.awaitRows(exporter, count, "3000");

        for (String table : List.of("counts", "dsfm_mirror", "dsfm_lease_position")) {
            mirror.execute("ALTER TABLE " + table + " SET UNLOGGED");
        }
        mirror.restartPostgres();
        mirror.awaitRows(exporter, count, "3000");
        mirror.assertCountsEqual(exporter);
    }

    @Test
    @Tag("extended")
    void refusesASwapThatWouldCascadeToAUsersTable() throws Exception {
        mirror.fill(1, 2, 1);
        mirror.fill(2, 3, 2);
        Child exporter = mirror.export("--tables=counts");
        mirror.assertCountsEqual(exporter);
        mirror.execute("CREATE UNIQUE INDEX ON counts (count);"
                + " CREATE TABLE notes (key bigint REFERENCES counts ON DELETE CASCADE); INSERT INTO notes VALUES (1)");

        setCountsAtOnce(2, 1);

        assertThat(failure(exporter, 1)).contains("notes_key_fkey", "NO ACTION");
        assertThat(mirror.rows("TABLE notes")).containsExactly("1");
    }

    /** Sets the rows from key 1 on. It locks the position meanwhile, so that one transaction has all changes. */
    private void setCountsAtOnce(long... counts) throws Exception {
        mirror.execute("BEGIN; SELECT FROM dsfm_mirror FOR UPDATE");
        for (int i = 0; i < counts.length; i++) {
            mirror.fill(i + 1, i + 2, counts[i]);
        }
        mirror.execute("COMMIT");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    void aSuccessorWithOtherOptionsFencesAnExporterThatIsFrozenInATransaction() throws Exception {
        mirror.fill(0, 100, 1);
        put("a", Item.newBuilder());
        Child first = mirror.export("--tables=counts");
        mirror.assertCountsEqual(first);
        mirror.execute(GATE + "; UPDATE dsfm_mirror SET layout = NULL");
        awaitPage(first, 1);
        first.suspend();
        mirror.execute(OPEN_GATE);

        Child second = mirror.export("--tables=user,counts", "--exclude=counts.secret");
        mirror.fill(0, 10, 2);
        mirror.assertCountsEqual(second);
        assertThat(lines(second, "holds a lock"))
                .as("warnings; the idle timeout would cause five")
                .isLessThan(3);
        assertThat(mirror.rows("SELECT DISTINCT secret, (TABLE \"user\"), tables FROM counts, dsfm_mirror"))
                .containsExactly("null|a|{counts,user}");
        mirror.execute("DROP TRIGGER hold ON counts");
        first.resume();
        first.awaitLog("this exporter is the standby");

        second.kill();
        mirror.fill(10, 20, 3);
        mirror.assertCountsEqual(first);
        assertThat(mirror.rows("SELECT tables FROM dsfm_mirror")).containsExactly("{counts}");

        mirror.execute("DROP TABLE counts");
        mirror.fill(20, 30, 4);
        mirror.assertCountsEqual(first);
    }

    @Test
    void stopsAtWhatItCannotMirrorAndLeavesTheDatabaseAlone() throws Exception {
        mirror.fill(0, 1, 1);
        mirror.execute("CREATE TABLE counts (key bigint PRIMARY KEY, count bigint); INSERT INTO counts VALUES (7, 7)");

        assertThat(failure(mirror.export("--tables=counts", "--exclude=counts.secert"), 2))
                .contains("no field counts.secert", "[count, key, secret]");
        assertThat(failure(mirror.export("--tables=by-size"), 2)).contains("by-size is an index");
        assertThat(mirror.rows("SELECT to_regclass('dsfm_lease_position')")).containsExactly("null");
        assertThat(failure(mirror.export("--tables=counts"), 1)).contains("this mirror did not create it");
        assertThat(mirror.rows("TABLE counts")).containsExactly("7|7");
    }

    @Test
    void doesNotTakeTheLeaseOfAMirrorThatIsLaterInItsSearchPath() throws Exception {
        mirror.fill(0, 1, 1);
        Child first = mirror.export("--tables=counts");
        mirror.assertCountsEqual(first);
        mirror.execute("CREATE SCHEMA reports");
        String path = mirror.url().replace("currentSchema=", "currentSchema=reports,");

        Child second = mirror.exportAs(Postgres.USER, path, "--tables=counts");
        assertThat(failure(second, 1)).contains("another schema", "currentSchema=reports");
        assertThat(lines(second, "this exporter is active")).isZero();
        mirror.fill(1, 2, 2);
        mirror.assertCountsEqual(first);
    }

    private void put(String name, Item.Builder item) {
        mirror.submit("Put", PutRequest.newBuilder().setName(name).setItem(item).build());
    }

    private static long lines(Child exporter, String text) throws IOException {
        return exporter.log().lines().filter(line -> line.contains(text)).count();
    }

    private static String failure(Child exporter, int exitCode) throws Exception {
        int found = exporter.awaitExit();
        assertThat(found).as(exporter.log()).isEqualTo(exitCode);
        return exporter.log();
    }
}
