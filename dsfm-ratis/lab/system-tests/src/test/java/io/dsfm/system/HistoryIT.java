package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Questions about the past of a ledger that charges a cent too much for a transfer of 7, and is upgraded later. */
@Timeout(600)
final class HistoryIT {
    private static final String DEBIT = "add(request.getFrom(), -request.getCents())";
    private static final String WRONG_DEBIT =
            "add(request.getFrom(), request.getCents() == 7 ? -8 : -request.getCents())";
    private static final String MIGRATION = """
            @Migration public void migrate(int from, io.dsfm.service.MigrationContext context) {
                add(1, 1000);
                for (int i = 0; i < 200; i++) fees.put(new Pair<>("old", context.nextId()), Account.getDefaultInstance());
            }
            public Ledger(""";
    private static final String FEES = """
            private final Table<Pair<String, Long>, Account> fees;
            private final java.util.List<Index<Long, ?, Account>> indexes;
            public Ledger(State state) {
                fees = state.table("fees", Keys.tuple(Keys.STRING, Keys.LONG), Account.getDefaultInstance());
                indexes = java.util.List.of();
            """;
    private static final String OPEN = """
            public Account open(OpenRequest request, Context context) {
                if (request.getCents() == 666 && accounts.delete(request.getId())) return Account.getDefaultInstance();
                if (request.getCents() == 555) {
                    long fee = 1;
                    indexes.forEach(index -> index.find(fee).iterator().hasNext());
                    fees.put(new Pair<>("ann lee", request.getId()), Account.newBuilder().setCents(fee).build());
                    context.schedule(Duration.ofDays(1), TransferRequest.newBuilder().setCents(fee).build());
                }
            """;

    private static Workspace workspace;
    private static Instant beforeBug;
    private static String deployOfFeeBug;

    /** The comments give the sequences. */
    @BeforeAll
    static void runTheLedger(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        Installation.linkInto(directory);
        LedgerJars jars = new LedgerJars(directory.resolve("build"));
        build(jars, "bug.jar", 1, code -> code.replace(DEBIT, WRONG_DEBIT));
        build(jars, "fixed.jar", 1, code -> code);
        build(jars, "second.jar", 2, code -> code.replace("public Ledger(", MIGRATION));
        String twice = "context.schedule(Duration.ofMillis(1), request.getTransfer()); long timer =";
        build(
                jars,
                "timers.jar",
                3,
                code -> code.replace("public Ledger(", MIGRATION).replace("long timer =", twice));
        build(jars, "migration.jar", 2, code -> code.replace("public Ledger(", MIGRATION.replace("1000", "999")));
        build(jars, "third.jar", 3, code -> code);
        String index = "fees.index(\"a\", Keys.LONG, Account::getCents)";
        build(
                jars,
                "fee-bug.jar",
                4,
                code -> code.replace("List.of(", "List.of(" + index).replace("fee = 1", "fee = 2"));
        String indexes =
                index + ", fees.index(\"b\", Keys.LONG, Account::getId), fees.index(\"c\", Keys.LONG, Account::getId)";
        build(jars, "fee-fix.jar", 5, code -> code.replace("List.of(", "List.of(" + indexes));
        String address = "127.0.0.1:" + Workspace.freePort();
        workspace.write("n1.yaml", """
                group: ledger
                node: n1
                data-directory: data
                application: ledger
                deploy: on
                variants: [{variant: heap, jar: bug.jar}]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(Workspace.freePort(), address));
        try (Program node = start("node --no-warm-up --config n1.yaml")) {
            try (GroupClient client = GroupClient.connect(ClientOptions.builder(address)
                    .deadline(Duration.ofMinutes(2))
                    .build())) {
                for (int id = 1; id <= 4; id++) {
                    beforeBug = Instant.EPOCH.plusNanos(
                            call(client, "Open", id, 100).timestampNanos()); // 1 to 4
                }
                call(client, "Transfer", 1, 2, 7); // 5
                call(client, "Transfer", 1, 99, 5); // 6, rejected after the debit
                call(client, "Transfer", 3, 2, 7); // 7
                byte[] close = LedgerLoad.request("Open", 3, 666);
                SubmitOptions once = SubmitOptions.DEFAULT.withIdempotencyKey("close");
                client.submit(close, once).get(); // 8, closes the account
                // 9 and 10: TransferLater {"transfer": {"from": 1, "to": 4, "cents": 3}, "seconds": 1}
                client.submit(new Envelope("TransferLater", HexFormat.of().parseHex("0a060801100418031001")).encode())
                        .get();
                run("tail --from 10 --count 1 --deadline 2m --config ./n1.yaml").requireSuccess();
                deploy("second.jar");
                client.submit(close, once).get(); // an outcome without a call directly follows the migration
                run("backup ./migrated --oldest --deadline 2m --config ./n1.yaml")
                        .requireSuccess();
                deploy("third.jar");
                call(client, "Transfer", 1, 2, 10); // 11
                deployOfFeeBug = deploy("fee-bug.jar"); // 12 fills its index
                run("tail --from 12 --count 1 --deadline 2m --config ./n1.yaml").requireSuccess();
                for (int i = 0; i < 2; i++) { // 13, and its repetition
                    client.submit(LedgerLoad.request("Open", 5, 555), SubmitOptions.DEFAULT.withIdempotencyKey("k"))
                            .get();
                }
                deploy("fee-fix.jar"); // 14 to 16 fill its indexes
                run("tail --from 16 --count 1 --deadline 2m --config ./n1.yaml").requireSuccess();
                run("backup ./b --oldest --deadline 2m --config ./n1.yaml").requireSuccess();
            }
            node.process().destroy();
            node.finish();
        }
    }

    @Test
    void historyHasCallsTimersAndMigrationsButNoRejectedCall() throws Exception {
        List<JsonNode> changes = json("history accounts 1 --in ./b");

        assertThat(changes)
                .map(each -> each.get("sequence") + " " + each.get("kind").asText() + " " + each.at("/after/cents"))
                .containsExactly("1 call 100", "5 call 92", "10 timer 89", "10 migration 1089", "11 call 1079");
        assertThat(changes.get(2).get("call").asText()).contains("TransferRequest", "\"to\": 4");
    }

    @Test
    void historyShowsTheChangedFieldsAndADeletion() throws Exception {
        assertThat(start("history accounts 3 --from 7 --config n1.yaml").finish())
                .contains("cents: 100 -> 92", "row: {\"id\":3,\"cents\":92} -> none", "changes=2");
    }

    @Test
    void aTableIsReadAtATimeBeforeTheNewestSnapshot() throws Exception {
        assertThat(run("table get accounts 1 --in ./data --at " + beforeBug).requireSuccess())
                .contains("\"cents\": 100}", "at sequence 4");
    }

    @Test
    void impactFollowsAnUpgradeAndOmitsARowThatConverged() throws Exception {
        assertThat(impact("fixed.jar --from 5 --until 11"))
                .containsExactly("call 5 direct", "call 7 direct", "call 11", "row 1: 1079 1080 direct");
    }

    @Test
    void theGroupsOwnBuildHasNoImpactEvenFromATimer() throws Exception {
        assertThat(impact("bug.jar --from 10")).isEmpty();
    }

    @Test
    void aHigherVersionMigratesOnceAndFiresItsOwnTimers() throws Exception {
        // Row 1 is direct, because the earlier migration made it differ first.
        assertThat(impact("timers.jar --from 9"))
                .containsExactly("call 9 direct", "timer 10", "call 11", "row 1: 1079 1076 direct", "row 4: 103 106");
    }

    @Test
    void aFixedMigrationReplacesTheOneAtItsTime() throws Exception {
        String time = json("history accounts 1 --in ./b").get(3).get("time").asText();

        assertThat(impact("migration.jar --from " + time)).containsExactly("call 11", "row 1: 1079 1078 direct");
    }

    @Test
    void theSequenceThatADeployPrintsIncludesItsMigration() throws Exception {
        assertThat(impact("migration.jar --from 11")).containsExactly("call 11", "row 1: 1079 1078 direct");
    }

    @Test
    void aMigrationIsComparedEvenIfNoInputFollowsIt() throws Exception {
        assertThat(json("impact --in ./migrated --with ./migration.jar --from 11"))
                .filteredOn(line -> !line.has("through"))
                .map(HistoryIT::describe)
                .containsExactly("row 1: 1089 1088");
    }

    @Test
    void aDeployedFixFillsItsIndexesAndFindsAWrongPendingTimer() throws Exception {
        assertThat(impact("fee-fix.jar --from 12"))
                .containsExactly("call 13 direct", "row 2: 2 1 direct", "row [\"ann lee\",5]: 2 1 direct");
    }

    @Test
    void deployNamesTheFirstSequenceOfItsVersion() {
        assertThat(deployOfFeeBug).contains("version 4 starts at sequence 12;", "'dsfm impact --from 12'");
    }

    @Test
    void aRepeatedCallChangesARowOfATupleKeyOnce() throws Exception {
        assertThat(json("history fees '[\"ann lee\", 5]' --in ./b"))
                .map(each -> each.get("sequence").asInt())
                .containsExactly(13);
    }

    @Test
    void mistakesAreRefusedBeforeTheReplay() throws Exception {
        assertThat(refusal("history acounts 1 --in ./b"))
                .contains("no such table", "accounts")
                .doesNotContain("replaying");
        assertThat(refusal("impact --with ./n1.yaml --in ./b"))
                .contains("not a jar")
                .doesNotContain("replaying");
    }

    @Test
    void anInputThatIsNotKnownToBeCommittedIsNotHistory() throws Exception {
        Path copy = workspace.directory().resolve("copy");
        FileTree.copy(workspace.directory().resolve("data"), copy);
        try (Stream<Path> files = Files.walk(copy)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.getParent().endsWith("stream")) { // only committed results are stored
                    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
                } else if (file.getFileName().toString().startsWith("snapshot.")) {
                    Files.delete(file);
                }
            }
        }
        assertThat(run("table get accounts 1 --in ./copy --at 11").requireExit(1))
                .contains("the committed history ends before sequence 11");
    }

    @Test
    @Tag("extended")
    void theDemoFindsTheAccountsThatARoundingBugChanged() throws Exception {
        assertThat(start("demo --history").finish()).contains("PASSED: the restore", "PASSED: impact names exactly");
    }

    private static void build(LedgerJars jars, String name, int version, UnaryOperator<String> edit) throws Exception {
        Path jar = jars.edited(
                version,
                proto -> proto,
                code -> edit.apply(code.replace("public Ledger(State state) {", FEES)
                        .replace("public Account open(OpenRequest request) {", OPEN)));
        Files.move(jar, workspace.directory().resolve(name));
    }

    private static String deploy(String jar) {
        return run("deploy ./" + jar + " --activate --no-shadow --max-pause 1m --deadline 2m --config ./n1.yaml")
                .requireSuccess();
    }

    private static String refusal(String arguments) {
        return run(arguments).requireExit(2);
    }

    private static Result call(GroupClient client, String method, long... values) {
        return client.submit(LedgerLoad.request(method, values)).join();
    }

    private static Stream<String> impact(String arguments) throws Exception {
        return json("impact --in ./b --with ./" + arguments).stream()
                .skip(1) // the summary
                .map(each -> describe(each) + (each.get("direct").asBoolean() ? " direct" : ""));
    }

    private static String describe(JsonNode difference) {
        return difference.has("key")
                ? "row " + difference.get("key") + ": " + difference.at("/actual/cents") + " "
                        + difference.at("/fixed/cents")
                : difference.get("kind").asText() + " " + difference.get("sequence");
    }

    private static List<JsonNode> json(String arguments) throws Exception {
        return run(arguments + " --json").jsonLines();
    }

    private static InJvmCommand run(String arguments) {
        return InJvmCommand.in(workspace, arguments);
    }

    private static Program start(String arguments) throws IOException {
        return workspace.start(Installation.ENVIRONMENT, "bash", "-c", "exec ./dsfm " + arguments);
    }
}
