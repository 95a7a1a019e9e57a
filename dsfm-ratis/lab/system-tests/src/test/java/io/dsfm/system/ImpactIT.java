package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The impact of a fix that changes which calls take ids and timers. Every hold stores its id, its timer's id and a random
 * number, and is captured by its id later, so any shift would list the rows of other accounts.
 */
@Timeout(600)
final class ImpactIT {
    private static final long EXTRA_ID = 9_000_000_000_000_000L;

    private static final String PROTO = """
            syntax = "proto3";
            package cards;
            option java_package = "com.example.ledger";
            option java_outer_classname = "LedgerProto";
            option java_multiple_files = true;
            service Cards {
              rpc Authorise(Hold) returns (Hold); rpc Capture(Hold) returns (Hold);
              rpc Pay(Hold) returns (Hold); rpc Payroll(Hold) returns (Hold); rpc Reserve(Hold) returns (Hold);
            }
            message Hold { int64 id = 1; int64 account = 2; int64 cents = 3; int64 timer = 4; int64 code = 5; }
            """;

    /** The amount selects a bug. */
    private static final String CODE = """
            package com.example.ledger;
            import io.dsfm.service.*;
            import java.time.Duration;
            @Service(application = "ledger", proto = LedgerProto.class, version = 1)
            public final class Ledger {
                static final boolean FIXED = false;
                private final Table<Long, Hold> holds, fees, accounts, open, payments, lines, seats;
                private final Index<Long, Long, Hold> byAccount;
                public Ledger(State state) {
                    holds = state.table("holds", Keys.LONG, Hold.getDefaultInstance());
                    fees = state.table("fees", Keys.LONG, Hold.getDefaultInstance());
                    accounts = state.table("accounts", Keys.LONG, Hold.getDefaultInstance());
                    open = state.table("open", Keys.LONG, Hold.getDefaultInstance());
                    payments = state.table("payments", Keys.LONG, Hold.getDefaultInstance());
                    lines = state.table("lines", Keys.LONG, Hold.getDefaultInstance());
                    seats = state.table("seats", Keys.LONG, Hold.getDefaultInstance());
                    byAccount = holds.index("by-account", Keys.LONG, Hold::getAccount);
                }
                public Hold authorise(Hold request, Context context) {
                    long cents = request.getCents();
                    if (cents == 30) {
                        context.schedule(Duration.ofMillis(FIXED ? 1 : 100), request.toBuilder().setCents(10).build());
                        return request;
                    }
                    Hold hold = null;
                    for (int i = 0; i < (cents == 23 ? 3 : 1); i++) {
                        if (FIXED ? cents == 21 || cents == 23 : cents == 22) {
                            fees.put(context.nextId(), request);
                            context.schedule(Duration.ofDays(2), request);
                        }
                        long id = context.nextId();
                        if (cents == 14 || cents == (FIXED ? 5000 : 13)) {
                            throw new Rejection(Code.FAILED_PRECONDITION, "hold " + id + " is refused");
                        }
                        hold = request.toBuilder().setId(id).setCode(context.random().nextLong()).build();
                        hold = hold.toBuilder().setTimer(context.schedule(Duration.ofDays(1), hold)).build();
                        holds.put(id, hold);
                    }
                    return hold;
                }
                // The first payment of a code opens its batch. With the code 1 a payment has an id, and with 2 no row.
                public Hold pay(Hold request, Context context) {
                    long code = request.getCode();
                    if (FIXED && request.getCents() == 5000) throw new Rejection(Code.FAILED_PRECONDITION, "too much");
                    if (open.get(code) == null) open.put(code, Hold.newBuilder().setId(context.nextId()).build());
                    Hold payment = request.toBuilder().setId(open.get(code).getId()).build();
                    if (code != 2) payments.put(code == 1 ? context.nextId() : -request.getAccount(), payment);
                    return request;
                }
                // The fix drops every tenth line. With the code 1, it also changes the others.
                public Hold payroll(Hold request, Context context) {
                    for (int i = 1; i <= request.getCents(); i++) {
                        if (FIXED && i % 10 == 0) continue;
                        long cents = FIXED ? 7 + request.getCode() : 7;
                        lines.put(context.nextId(), request.toBuilder().setAccount(i).setCents(cents).build());
                    }
                    return request;
                }
                // A seat is refused while the one that the request names is taken.
                public Hold reserve(Hold request, Context context) {
                    if (seats.get(request.getId()) != null || FIXED && request.getCents() == 5000) {
                        throw new Rejection(Code.FAILED_PRECONDITION, "refused");
                    }
                    Hold seat = request.toBuilder().setId(context.nextId()).build();
                    seats.put(seat.getId(), seat);
                    return seat;
                }
                @OnTimer public void authoriseLater(Hold request, Context context) {
                    long id = context.nextId();
                    holds.put(id, request.toBuilder().setId(id).build());
                }
                public Hold capture(Hold request, Context context) {
                    Hold hold = holds.get(request.getId());
                    if (hold == null || !byAccount.find(hold.getAccount()).iterator().hasNext()) {
                        throw new Rejection(Code.NOT_FOUND, "no such hold");
                    }
                    holds.delete(hold.getId());
                    context.cancel(hold.getTimer());
                    Hold account = accounts.get(hold.getAccount());
                    long spent = (account == null ? 0 : account.getCents()) + hold.getCents();
                    spent += !FIXED && hold.getCents() == 40 ? 1 : 0;
                    accounts.put(hold.getAccount(), hold.toBuilder().setCents(spent).build());
                    return hold;
                }
            }
            """;

    private static Workspace workspace;
    private static List<JsonNode> lines;

    /** The output for the calls of {@link #makeBatches}. */
    private static List<JsonNode> batches;

    @BeforeAll
    static void runTheGroupAndTheCommand(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        Installation.linkInto(directory);
        LedgerJars jars = new LedgerJars(directory.resolve("build"));
        Files.move(jars.edited(1, proto -> PROTO, code -> CODE), directory.resolve("bug.jar"));
        Files.move(
                jars.edited(2, proto -> PROTO, code -> CODE.replace("FIXED = false", "FIXED = true")),
                directory.resolve("fixed.jar"));
        String address = "127.0.0.1:" + Workspace.freePort();
        workspace.write("n1.yaml", """
                group: ledger
                node: n1
                data-directory: data
                application: ledger
                variants: [{variant: heap, jar: bug.jar}]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(Workspace.freePort(), address));
        try (Program node = start("node --no-warm-up --config n1.yaml")) {
            makeCalls(address);
            node.process().destroy();
            node.finish();
        }
        lines = json("--from 1 --until 21");
        batches = json("--from 22");
    }

    private static List<JsonNode> json(String range) throws Exception {
        return InJvmCommand.in(workspace, "impact --config ./n1.yaml --with ./fixed.jar --json " + range)
                .jsonLines();
    }

    /** The comments give the sequence, the ids that the group takes, and what the fixed build does. */
    private static void makeCalls(String address) throws Exception {
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(2)).build())) {
            authorise(client, 1, 5000); // 1: id 1; rejects
            authorise(client, 2, 13); // 2: rejected; accepts
            authorise(client, 3, 14); // 3: rejected with a message that has an id; the same
            authorise(client, 4, 21); // 4: id 2; takes an id and a timer before the hold's
            authorise(client, 5, 22); // 5: ids 3 and 4; leaves out the first id and timer
            authorise(client, 6, 23); // 6: ids 5 to 7; takes an id and a timer before each
            authorise(client, 7, 30); // 7, and the timer 8: id 8; fires the timer earlier
            try (ResultStream stream =
                    ResultStream.open(StreamOptions.builder(address).from(8).build())) {
                stream.take();
            }
            authorise(client, 8, 10); // 9: id 9; the same
            authorise(client, 1, 40); // 10: id 10; the same, but its capture is a cent lower
            authorise(client, 1, 10); // 11: id 11; the same
            for (long id : new long[] {1, 2, 4, 5, 6, 7, 8, 9, 10, 11}) { // 12 to 21
                client.submit(LedgerLoad.request("Capture", id)).join();
            }
            makeBatches(client);
        }
    }

    private static void makeBatches(GroupClient client) {
        client.submit(LedgerLoad.request("Reserve", 0, 1, 5000)).join(); // 22: id 12; rejects
        client.submit(LedgerLoad.request("Reserve", 12, 2, 10)).join(); // 23: rejected; accepts
        for (int code = 0; code < 3; code++) { // 24 to 29; rejects the payment that opens each batch
            client.submit(LedgerLoad.request("Pay", 0, 1, 5000, 0, code)).join();
            client.submit(LedgerLoad.request("Pay", 0, 2, 10, 0, code)).join();
        }
        client.submit(LedgerLoad.request("Payroll", 0, 0, 500, 0, 0)).join(); // 30
        client.submit(LedgerLoad.request("Payroll", 0, 0, 200, 0, 1)).join(); // 31
    }

    @Test
    void aBatchKeepsItsIdIfALaterCallOpensIt() {
        assertThat(rows(batches, "open")).isEmpty();
        assertThat(rows(batches, "payments"))
                .map(row -> row.at("/actual/cents") + " " + row.get("fixed"))
                .containsExactly("5000 null", "5000 null");
    }

    @Test
    void aNewlyAcceptedCallDoesNotGetTheIdOfTheRowThatBlockedIt() {
        assertThat(rows(batches, "seats")).map(row -> row.get("key").asLong()).containsExactly(12L, EXTRA_ID + 1);
        assertThat(flagged("extraIds")).containsExactly(23);
    }

    @Test
    void onlyTheDroppedLinesOfALargeCallDiffer() {
        assertThat(rows(batches, "lines").filter(row -> row.get("since").asInt() == 30))
                .hasSize(50)
                .allMatch(row -> row.at("/actual/account").asInt() % 10 == 0
                        && row.get("fixed").isNull());
    }

    @Test
    void changedLinesKeepTheirIdsAndAreReportedAsAGuess() {
        assertThat(rows(batches, "lines").filter(row -> row.get("since").asInt() == 31 && row.hasNonNull("fixed")))
                .hasSize(180)
                .allMatch(row -> row.at("/actual/account").equals(row.at("/fixed/account")));
        assertThat(flagged("uncertainIds")).containsExactly(31);
        assertThat(batches.get(0).get("uncertainIds").asInt()).isEqualTo(1);
    }

    @Test
    void onlyTheAccountThatTheBugTouchedDiffers() {
        assertThat(rows("accounts"))
                .map(row -> row.get("key") + ": " + row.at("/actual/cents") + " " + row.at("/fixed/cents"))
                .containsExactly("1: 5051 50");
    }

    @Test
    void extraIdsAreBeyondAllOfTheGroupsAndDistinct() {
        assertThat(rows("holds")).singleElement().matches(row -> row.get("key").asLong() > EXTRA_ID);
        assertThat(rows("fees"))
                .map(row -> row.get("key").asLong() > EXTRA_ID
                        ? "extra for " + row.at("/fixed/account")
                        : row.get("key").asText())
                .containsExactly("3", "extra for 4", "extra for 6", "extra for 6", "extra for 6");
        assertThat(Stream.concat(rows("holds"), rows("fees")))
                .map(row -> row.get("key").asLong())
                .doesNotHaveDuplicates();
    }

    @Test
    void anInputIsDirectIfItDiffersOnTheGroupsState() {
        assertThat(inputs(true)).containsExactly(1, 2, 4, 5, 6, 7, 20);
        assertThat(inputs(false)).containsExactly(12);
    }

    @Test
    void aRowBecomesDirectEvenIfItDifferedBefore() {
        assertThat(rows("accounts"))
                .map(row -> row.get("direct") + " " + row.get("since"))
                .containsExactly("true 12");
    }

    @Test
    void jsonStartsWithTheSummary() {
        assertThat(lines.get(0))
                .hasToString("{\"kind\":\"summary\",\"from\":1,\"through\":21,\"inputs\":8,\"rows\":13,"
                        + "\"directInputs\":7,\"directRows\":13,\"otherIdCounts\":3,\"uncertainIds\":0,\"extraIds\":3,"
                        + "\"tables\":{\"$timer:cards.Hold\":6,\"accounts\":1,\"fees\":5,\"holds\":1}}");
    }

    @Test
    void textStartsWithTheSummaryAndEndsWithTheConsequences() throws Exception {
        start("impact --config n1.yaml --with fixed.jar --until 19 >text").finish();

        assertThat(Files.readString(workspace.directory().resolve("text")))
                .startsWith("Summary of sequences 1 to 19\n")
                .containsSubsequence(
                        "consequences: inputs=1, rows=1",
                        "later inputs may name other rows: inputs=3",
                        "\nDirect differences",
                        "is refused",
                        "\nConsequences",
                        "no such hold",
                        "\naccounts 1  (actual -> fixed)  since sequence 12\n");
    }

    private static void authorise(GroupClient client, long account, long cents) {
        client.submit(LedgerLoad.request("Authorise", 0, account, cents)).join();
    }

    private static Stream<Integer> inputs(boolean isDirect) {
        return lines.stream()
                .filter(line -> line.has("sequence") && line.get("direct").asBoolean() == isDirect)
                .map(line -> line.get("sequence").asInt());
    }

    private static Stream<JsonNode> rows(String table) {
        return rows(lines, table);
    }

    private static Stream<Integer> flagged(String flag) {
        return batches.stream()
                .filter(line -> line.has("sequence") && line.get(flag).asBoolean())
                .map(line -> line.get("sequence").asInt());
    }

    private static Stream<JsonNode> rows(List<JsonNode> output, String table) {
        return output.stream().filter(line -> line.path("table").asText().equals(table));
    }

    private static Program start(String arguments) throws IOException {
        return workspace.start(Installation.ENVIRONMENT, "bash", "-c", "exec ./dsfm " + arguments);
    }
}
