package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.jdbc.Postgres;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/guides/export.md with the sample ledger on one node, through an upgrade and a restore. */
@Timeout(600)
final class ExportCommandIT {

    private static final String ROWS =
            "SELECT sequence || ' ' || type || ' ' || event FROM dsfm_events ORDER BY sequence";
    private static final String TRANSFER = "Transfer {\"from\": 1, \"to\": 2, \"cents\": %d}\n";
    private static final String TRANSFERRED = "%d Transferred {\"from\":1,\"to\":2,\"cents\":%d}";

    private final String address = "127.0.0.1:" + Workspace.freePort();
    private final List<Program> programs = new ArrayList<>();
    private Postgres postgres;
    private Workspace workspace;

    @BeforeEach
    void install(@TempDir Path directory) throws Exception {
        postgres = Postgres.create();
        workspace = new Workspace(directory);
        Installation.linkInto(directory);
        for (String group : List.of("ledger", "restored")) {
            workspace.write(group + ".yaml", """
                    group: %s
                    node: n1
                    data-directory: data/%s
                    application: ledger
                    variants: [heap]
                    members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                    """.formatted(group, group, Workspace.freePort(), address));
        }
    }

    @AfterEach
    void stop() throws IOException {
        programs.forEach(Program::close);
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    @Tag("extended")
    void exportsUntilTheHistoryChangesAndThenFollowsItsAdvice() throws Exception {
        LedgerJars jars = new LedgerJars(workspace.directory().resolve("build"), LedgerProject.PACKAGE);
        Path jar = Files.copy(jars.first(), workspace.directory().resolve("ledger.jar"));
        int http = Workspace.freePort();
        Program first = export("--http 127.0.0.1:" + http); // before the group is up
        Program node = dsfm("node --no-warm-up --config ledger.yaml");
        submit("Open {\"id\": 1, \"cents\": 900}\nOpen {\"id\": 2}\n" + TRANSFER.formatted(5));
        run("backup ./ledger.backup --deadline 2m --config ./ledger.yaml");
        submit(TRANSFER.formatted(6));
        awaitRows(ROWS, TRANSFERRED.formatted(3, 5), TRANSFERRED.formatted(4, 6));
        assertThat(run("tail --from 3 --count 1 --deadline 2m --nodes " + address))
                .contains("#3  Transfer {");
        assertReadModel(jar);

        Program second = export("");
        first.await("this exporter is the standby", 1);
        assertThat(get(http, "/metrics")).contains("dsfm_export_events_total{sink=\"dsfm_events/default\"} 2\n");
        second.await("this exporter is active", 1);
        second.process().destroy();
        second.finish();
        first.await("this exporter is active", 2);

        node.close();
        dsfm("restore ledger.backup --config restored.yaml").finish();
        Path next = jars.second();
        Path config = workspace.directory().resolve("restored.yaml");
        Files.writeString(
                config,
                Files.readString(config)
                        .replace("[heap]", "[heap, {variant: heap, role: shadow, jar: '" + next + "'}]"));
        dsfm("node --no-warm-up --config restored.yaml");
        assertThat(failure(first, 8)).contains("position=4", "drop the table dsfm_events_position");

        execute("DELETE FROM dsfm_events WHERE sequence > 3; DROP TABLE dsfm_events_position");
        assertThat(failure(export(""), 7))
                .contains("sequence=1, oldestSequence=4", "--from first")
                .doesNotContain("drop the table");
        Program third = export("--from 4");
        submit(TRANSFER.formatted(7));
        awaitRows(ROWS, TRANSFERRED.formatted(3, 5), TRANSFERRED.formatted(4, 7));

        run("activate 2 --despite-differences --deadline 2m --nodes " + address);
        submit(TRANSFER.formatted(8));
        awaitRows(ROWS, TRANSFERRED.formatted(3, 5), TRANSFERRED.formatted(4, 7), TRANSFERRED.formatted(5, 8));
        assertThat(third.output()).contains("activeVersion=2").doesNotContain(Postgres.PASSWORD);
    }

    @Test
    void followsALeaderThatItWasNotGivenEvenAfterTheGivenNodeIsRemoved() throws Exception {
        LedgerJars jars = new LedgerJars(workspace.directory().resolve("build"), LedgerProject.PACKAGE);
        Files.copy(jars.first(), workspace.directory().resolve("ledger.jar"));
        String raft = "127.0.0.1:" + Workspace.freePort();
        String client = "127.0.0.1:" + Workspace.freePort();
        workspace.write(
                "n2.yaml",
                Files.readString(workspace.directory().resolve("ledger.yaml"))
                        .replace(
                                "}]",
                                "}, {node: n2, raft-address: '%s', client-address: '%s'}]".formatted(raft, client)));
        dsfm("node --no-warm-up --config ledger.yaml");
        Program second = dsfm("node --no-warm-up --join --config n2.yaml --node n2 --set data-directory=data/n2");
        submit("Open {\"id\": 1, \"cents\": 900}\nOpen {\"id\": 2}\n" + TRANSFER.formatted(5));
        second.await("serves clients", 1);
        String options = " --deadline 2m --config ./ledger.yaml";
        run("member add n2 --raft-address " + raft + " --client-address " + client + options);
        run("member promote n2" + options);
        dsfm("transfer n2" + options).finish();

        export("");
        awaitRows("SELECT sequence FROM dsfm_events ORDER BY sequence", "3");
        run("member remove n1" + options);
        submit(client, TRANSFER.formatted(6));

        awaitRows("SELECT sequence FROM dsfm_events ORDER BY sequence", "3", "4");
    }

    private void assertReadModel(Path jar) throws Exception {
        String listing = Pattern.compile("(?s)`Sent.java`:\n\n```java\n(.*?)```")
                .matcher(Files.readString(Path.of("../../../docs/guides/export.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        execute(listing.replaceAll("(?s).*// (CREATE TABLE [^\n]*).*", "$1"));
        List<Path> path = new ArrayList<>(List.of(jar));
        path.addAll(Workspace.jars(Workspace.LIB, "dsfm-statemachine-api.*|slf4j-api.*"));
        path.addAll(Workspace.jars(Workspace.LIB.resolve("export"), "dsfm-export-\\d.*|postgresql.*"));
        path.add(MavenProject.shadedJar("client"));
        String libraries = Workspace.path(path.toArray(Path[]::new));
        Path classes = workspace.compile(
                "-cp", libraries, workspace.write("Sent.java", listing.replace("127.0.0.1:8101", address)));
        execute("CREATE ROLE model SUPERUSER LOGIN PASSWORD 'model'");

        try (Program model = workspace.start(
                Map.of("PGUSER", "model", "PGPASSWORD", "model"),
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                libraries + ":" + classes,
                "Sent",
                postgres.url())) {
            programs.add(model);
            awaitRows("SELECT account || ' ' || cents FROM sent", "1 11");
        }
    }

    private Program export(String options) throws IOException {
        return dsfm("export --nodes " + address + " --jdbc " + postgres.url() + " --user " + Postgres.USER
                + " --password-file " + postgres.passwordFile() + " " + options);
    }

    private void submit(String lines) {
        submit(address, lines);
    }

    private void submit(String node, String lines) {
        assertThat(InJvmCommand.in(workspace, "submit --deadline 2m --nodes " + node + " -", lines)
                        .requireSuccess())
                .doesNotContain("rejected");
    }

    private String run(String arguments) {
        return InJvmCommand.in(workspace, arguments).requireSuccess();
    }

    private Program dsfm(String arguments) throws IOException {
        Program program = workspace.start(
                Map.of(
                        "DSFM_CACHE", Installation.CACHE,
                        "DSFM_CLASSPATH", "ledger.jar",
                        "DSFM_JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"),
                "bash",
                "-c",
                "exec ./dsfm " + arguments);
        programs.add(program);
        return program;
    }

    private static String failure(Program program, int exitCode) throws Exception {
        assertThat(program.process().waitFor(2, TimeUnit.MINUTES))
                .as(program.output())
                .isTrue();
        assertThat(program.process().exitValue()).as(program.output()).isEqualTo(exitCode);
        return program.output();
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void awaitRows(String query, String... expected) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        List<String> found = new ArrayList<>();
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement()) {
            while (!found.equals(List.of(expected)) && System.nanoTime() - endNanos < 0) {
                Thread.sleep(50);
                found.clear();
                try (ResultSet rows = statement.executeQuery(query)) {
                    while (rows.next()) {
                        found.add(rows.getString(1));
                    }
                } catch (SQLException e) {
                    found.add(e.toString()); // the table may not exist yet
                }
            }
        }
        StringBuilder logs = new StringBuilder();
        for (Program program : programs) {
            logs.append(program.output());
        }
        assertThat(found).withFailMessage("found %s after:%n%s", found, logs).containsExactly(expected);
    }
}
