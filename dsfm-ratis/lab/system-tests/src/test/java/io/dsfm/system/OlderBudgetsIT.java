package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A service with the budgets of an older dsfm-service has an index function that builds a table at its first use. The
 * group acknowledges transfers with a warm JVM, and every later reader executes them with a cold one.
 */
@Tag("compatibility")
@Timeout(600)
@Tag("extended")
final class OlderBudgetsIT {

    private static final String RAISED = "-Ddsfm.index-budget=100000000";
    private static final int DIFFERENCE = 5;
    private static final String LAZY_TABLE = """
            private static int[] squares;

            private static long square(long id) {
                if (squares == null) {
                    squares = new int[500_000];
                }
                return squares[(int) id] + id * id;
            }
            """;

    @TempDir
    private Path directory;

    private Workspace workspace;
    private Path home;
    private StoredSample sample;

    @Test
    void aRaisedIndexBudgetKeepsAcknowledgedCallsAndOtherBudgetFailures() throws Exception {
        sample = new StoredSample("format-4", directory);
        workspace = new Workspace(directory);
        home = Installation.home();
        Path jar = build(sample.file("lib/dsfm-service.jar"));
        configure("first", jar);
        configure("second", jar);

        try (Program node = dsfm("", "node --no-warm-up -c first.yaml")) {
            call("submit Open '{\"id\": 1, \"cents\": 100}'");
            call("submit Open '{\"id\": 2}'");
            call("snapshot");
            call("submit Transfer '{\"from\": 1, \"to\": 2, \"cents\": 7}'"); // sequence 3
            try (Program endless = request("submit Transfer '{\"from\": 1, \"to\": 2, \"cents\": 13}'")) {
                endless.process().waitFor();
                assertThat(endless.output()).contains("INTERNAL");
            }
            call("submit Transfer '{\"from\": 1, \"to\": 2, \"cents\": 1}'");
            call("backup b");
            node.process().destroy();
            node.process().waitFor();
        }

        assertThat(fails(DIFFERENCE, "", "restore b -c second.yaml"))
                .contains("does not reproduce", "sequence 3", RAISED);
        assertThat(fails(DIFFERENCE, "", "restore b -c second.yaml --until 3"))
                .contains("does not reproduce", RAISED, "--until 2");
        assertThat(fails(DIFFERENCE, "", "replay -c first.yaml --to 3")).contains(RAISED, "checkpoint at sequence 3");
        assertThat(fails(DIFFERENCE, "", "history accounts 1 -c first.yaml --from 3 --until 3"))
                .contains(RAISED, "--until 2");
        assertThat(fails(70, RAISED + " -Xmx80m", "restore b -c second.yaml")).contains("sequence=5", "more heap");
        assertThat(fails(2, "-Ddsfm.index-budget=1e8", "node -c first.yaml")).contains("found '1e8'");

        assertOlderTablesAreRead();

        assertThat(dsfm(RAISED, "restore b -c second.yaml").finish()).contains("sequence=5");
        try (Program node = dsfm(RAISED, "node --no-warm-up -c first.yaml")) {
            assertThat(call("query GetAccount '{\"id\": 1}'")).as(node.output()).containsPattern("cents\\D+92");
        }
    }

    /**
     * The older library has no typed interface to its tables. In the stored archive, version 2 counts each account's changes,
     * so {@code impact} has to lend rows to version 1 to classify the differences.
     */
    private void assertOlderTablesAreRead() throws IOException, InterruptedException {
        String options = sample.temporaryDirectoryOption();
        assertThat(dsfm(options, "history accounts 1 --in archive").finish()).contains("cents: 98375 -> 98374");
        assertThat(dsfm(options, "impact --with ledger-1.jar --in archive --from 47")
                        .finish())
                .contains("direct differences: inputs=4, rows=2", "consequences: inputs=0, rows=0");
    }

    private Path build(Path library) throws IOException, InterruptedException {
        String index = "accounts.index(\"squares\", Keys.LONG, row -> square(row.getId()));";
        String endless = "while (request.getCents() == 13) { new StringBuilder(1 << 20).append(1); }";
        String large = "require(request.getCents() != 1 || new byte[100 << 20].length > 0, \"empty\");";
        return new LedgerJars(directory.resolve("build"), "ledger", Path.of("../../.."), library)
                .edited(
                        1,
                        proto -> proto,
                        code -> code.replace("getDefaultInstance());", "getDefaultInstance());" + index)
                                .replace("require(request.getId() > 0,", "square(0); require(request.getId() > 0,")
                                .replace("check(request);", "check(request);" + endless + large)
                                .replace("public Ledger(", LAZY_TABLE + "public Ledger("));
    }

    /** The instance runs in a host process, which must get the node's budget. */
    private void configure(String group, Path jar) throws IOException {
        workspace.write(group + ".yaml", """
                group: %s
                node: n1
                data-directory: %s
                application: ledger
                variants: [{variant: heap, jar: '%s', process: {options: [-Xmx256m, -XX:TieredStopAtLevel=1]}}]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}]
                """.formatted(group, group, jar, Workspace.freePort(), Workspace.freePort()));
    }

    private String call(String command) throws IOException, InterruptedException {
        return request(command).finish();
    }

    private Program request(String command) throws IOException {
        return dsfm("", command + " --deadline 1m -c first.yaml");
    }

    private String fails(int exitCode, String options, String command) throws IOException, InterruptedException {
        try (Program program = dsfm(options, command)) {
            int actual = program.process().waitFor();
            assertThat(actual).as(program.output()).isEqualTo(exitCode);
            return program.output();
        }
    }

    private Program dsfm(String options, String command) throws IOException {
        Map<String, String> environment = Map.of(
                "DSFM_CACHE", Installation.CACHE, "DSFM_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 " + options);
        return workspace.start(
                environment,
                "bash",
                "-c",
                "exec \"$0\" " + command,
                home.resolve("dsfm").toString());
    }
}
