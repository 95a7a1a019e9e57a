package io.dsfm.system;

import static io.dsfm.system.ShardedLedger.SHARDS;
import static io.dsfm.system.ShardedLedger.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.jdbc.Postgres;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Combines the features of docs/internals/feature-pairs.md, and counts the money in the shards, their mirror and their exports.
 * Shard 0 starts on the disk engine, so it takes local snapshots. Shard 1 starts with two variants.
 */
@Timeout(900)
final class FeaturePairsIT {

    private static final List<String> DISK = List.of("disk");
    private static final List<String> BOTH = List.of("heap", "disk");
    private static final String SECRET = "Qx7 Zebulon Wharf";
    private static final String ERASURE = """
            erasure: {max-age: 10s}
            sessions: {timeout: 4s}
            idempotency: {retention: 1s}
            """;

    private static ShardedLedgerJars jars;

    private final List<Program> programs = new ArrayList<>();
    private final Map<Integer, Program> exporters = new HashMap<>();
    private Workspace workspace;
    private Postgres postgres;
    private ShardedLedger ledger;
    private Program mirror;

    @BeforeAll
    static void build(@TempDir Path directory) throws Exception {
        jars = ShardedLedgerJars.build(directory);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        ledger = new ShardedLedger(workspace, jars.first());
        postgres = Postgres.create();
        Installation.linkInto(directory);
        restartAll("");
        ledger.openAccounts();
        startMirror();
        for (int shard : SHARDS) {
            exporters.put(shard, exportEvents(shard, "--table events" + shard));
        }
        ledger.pay(0, 1, "");
        audit();
    }

    @AfterEach
    void stop() throws IOException {
        for (Program program : programs) {
            program.close();
            System.out.println(program.output());
        }
        ledger.close();
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    void upgradesAndRestarts() throws Exception {
        ledger.run(0, "snapshot --portable");
        deploy();
        restartWithAPendingCall(20);
        assertThat(select("SELECT bool_and(marked) FROM accounts")).isEqualTo("t");

        rollBack();
        restartWithAPendingCall(300);
        assertThat(select("SELECT count(marked) FROM accounts")).isEqualTo("0");
        assertThat(select("SELECT string_agg(event::text, ' ' ORDER BY sequence) FROM events1"))
                .isEqualTo("{\"cents\":1} {\"cents\":20,\"marked\":true} {\"cents\":300}");

        // A second variant cannot start from the first one's local snapshot.
        takeLocalSnapshot(0);
        ledger.configure(0, BOTH, "");
        assertThat(ledger.restartAndReport(0)).contains("source=portable snapshot");
        ledger.pay(0, 4, "");
        audit();
        assertThat(ledger.run(0, "snapshot")).doesNotContain("local=true");
        assertThat(ledger.restartAndReport(0)).contains("source=local snapshot");
        audit();
    }

    @Test
    @Tag("extended")
    void losesTheSite() throws Exception {
        ledger.run(0, "snapshot --portable");
        archive();
        deploy();
        restartWithAPendingCall(20);
        archive();
        assertThat(ledger.attempt(1, "archive ./archive/0 --once").requireExit(8))
                .contains("group");
        assertThat(failure(exportEvents(1, "--table events0"), 8)).contains("its own --table");
        assertThat(failure(exportEvents(1, "--table events0 --name other"), 1)).contains("another group");

        ledger.loseSite();
        ledger.configure(0, BOTH, "");
        ledger.configure(1, DISK, "");
        restoreAndContinue();
        ledger.pay(1, 300, "");
        audit();

        rollBack();
        ledger.run(1, "snapshot --portable");
        ledger.pay(0, 4, "");
        restartFromALocalSnapshot(1);
        ledger.pay(1, 50, "");
        audit();
    }

    @Test
    @Tag("extended")
    void erasesAMemo() throws Exception {
        List<Program> archivers = new ArrayList<>();
        for (int shard : SHARDS) {
            exporters.get(shard).close();
            archivers.add(dsfm("archive archive/" + shard + " --retain 4s --nodes " + ledger.address(shard)));
        }
        storeTheSecret();
        deploy();
        ledger.run(0, "snapshot --portable");
        takeLocalSnapshot(0);
        Path archives = workspace.directory().resolve("archive");
        await(() -> holders(archives), files -> !files.isEmpty());

        eraseTheSecret();
        await(() -> holders(archives), List::isEmpty);
        archivers.forEach(Program::close);
        restartAll("");
        assertThat(failure(exportEvents(0, "--table events0"), 7)).contains("--from first");
        for (int shard : SHARDS) {
            resetExport(shard, "first");
        }
        rollBack();
        ledger.pay(1, 300, "");
        audit();

        storeTheSecret();
        archive();
        ledger.loseSite();
        configure("");
        restoreAndContinue();
        ledger.pay(0, 4, SECRET);
        audit();
        eraseTheSecret();
    }

    /** Moves no money, so the exports still add up if they miss these events. */
    private void storeTheSecret() throws Exception {
        ledger.pay(0, 0, SECRET);
        await(() -> select("SELECT min(memo) FROM accounts"), SECRET::equals);
    }

    /** Turns erasure on last, so that no command depends on its short-lived sessions. */
    private void eraseTheSecret() throws Exception {
        for (int shard : SHARDS) {
            ledger.run(shard, "submit Forget '{\"id\": " + (shard + 1) + "}'");
        }
        assertThat(holders(ledger.data())).isNotEmpty();
        restartAll(ERASURE);
        await(() -> holders(ledger.data()), List::isEmpty);
        await(() -> select("SELECT max(memo) FROM accounts"), String::isEmpty);
    }

    private void configure(String settings) throws IOException {
        ledger.configure(0, DISK, settings);
        ledger.configure(1, BOTH, settings);
    }

    private void restartAll(String settings) throws Exception {
        configure(settings);
        for (int shard : SHARDS) {
            ledger.start(shard);
        }
        awaitReady();
    }

    private void awaitReady() throws Exception {
        await(() -> ledger.onAllShards("status"), status -> status.exitCode() == 0);
    }

    private void deploy() throws Exception {
        awaitReady();
        ledger.onAllShards("deploy '" + jars.second() + "' --no-shadow --activate")
                .requireSuccess();
    }

    private void rollBack() throws Exception {
        awaitReady();
        assertThat(ledger.onAllShards("deploy --rollback").requireSuccess()).contains("all shards run version 1");
    }

    /** Restarts both shards. Shard 0 has a local snapshot with a payment that shard 1 has yet to receive. */
    private void restartWithAPendingCall(long cents) throws Exception {
        ledger.stop(1);
        ledger.run(0, "snapshot --portable");
        ledger.pay(0, cents, "");
        restartFromALocalSnapshot(0);
        ledger.start(1);
        audit();
    }

    private void restartFromALocalSnapshot(int shard) throws Exception {
        takeLocalSnapshot(shard);
        assertThat(ledger.restartAndReport(shard)).contains("source=local snapshot");
    }

    /** The command shares a portable snapshot that happens to be due. */
    private void takeLocalSnapshot(int shard) throws Exception {
        await(() -> ledger.run(shard, "snapshot"), output -> output.contains("local=true"));
    }

    private void archive() {
        for (int shard : SHARDS) {
            ledger.run(shard, "archive ./archive/" + shard + " --once");
        }
    }

    /** Restores both archives, and continues the calls, the mirror and the exports as the manual says. */
    private void restoreAndContinue() throws Exception {
        mirror.process().destroy(); // its map has the old group names
        mirror.finish();
        Map<Integer, Long> sequences = new HashMap<>();
        for (int shard : SHARDS) {
            String report = InJvmCommand.in(workspace, "restore ./archive/%1$d --config ./%1$d.yaml".formatted(shard))
                    .requireSuccess();
            sequences.put(shard, Long.parseLong(report.replaceFirst("(?s).*?sequence=(\\d+).*", "$1")));
            ledger.start(shard);
        }
        for (int shard : SHARDS) {
            failure(exporters.get(shard), 8);
            resetExport(shard, Long.toString(sequences.get(shard) + 1));
        }
        startMirror();
        await(() -> ledger.onAllShards("calls"), calls -> calls.out().contains("stopped"));
        await(() -> ledger.onAllShards("calls --continue"), calls -> calls.exitCode() == 0);
    }

    private void resetExport(int shard, String from) throws Exception {
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE events" + shard + "_position");
        }
        exporters.put(shard, exportEvents(shard, "--table events" + shard + " --from " + from));
    }

    /** Waits until the shards, the mirror and the sums of the exported events all have the expected balances. */
    private void audit() throws Exception {
        ledger.awaitBalances();
        for (int shard : SHARDS) {
            String balance = Long.toString(ledger.balance(shard));
            await(() -> select("SELECT sum(cents) FROM accounts WHERE id = " + (shard + 1)), balance::equals);
            String booked = "SELECT %d + sum((event->>'cents')::bigint) FROM events%d"
                    .formatted(ShardedLedger.OPENING_CENTS, shard);
            await(() -> select(booked), balance::equals);
        }
    }

    /** Returns a query's only value, or its error, because the table may not exist yet. */
    private String select(String query) {
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? String.valueOf(row.getString(1)) : "no row";
        } catch (SQLException e) {
            return e.toString();
        }
    }

    /** Returns the files that contain the secret. */
    private static List<Path> holders(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try {
            for (Path file : FileTree.files(directory)) {
                if (!file.toString().endsWith(".so") && contentOf(file).contains(SECRET)) {
                    found.add(file);
                }
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            found.add(directory); // a file that was renamed meanwhile may have it
        }
        return found;
    }

    private static String contentOf(Path file) throws IOException {
        try (InputStream stored = Files.newInputStream(file);
                InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }

    private void startMirror() throws IOException {
        mirror = export("--tables accounts --shards shards.yaml");
    }

    private Program exportEvents(int shard, String options) throws IOException {
        return export(options + " --nodes " + ledger.address(shard));
    }

    private Program export(String options) throws IOException {
        return dsfm("export %s --jdbc %s --user %s --password-file %s"
                .formatted(options, postgres.url(), Postgres.USER, postgres.passwordFile()));
    }

    private Program dsfm(String arguments) throws IOException {
        Program program = workspace.start(Installation.ENVIRONMENT, ("./dsfm " + arguments).split(" ", -1));
        programs.add(program);
        return program;
    }

    private static String failure(Program program, int exitCode) throws Exception {
        await(program::output, output -> !program.process().isAlive());
        assertThat(program.process().exitValue()).as(program.output()).isEqualTo(exitCode);
        return program.output();
    }
}
