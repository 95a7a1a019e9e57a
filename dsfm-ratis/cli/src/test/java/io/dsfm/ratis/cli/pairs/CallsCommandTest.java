package io.dsfm.ratis.cli.pairs;

import static io.dsfm.ratis.cli.pairs.Tellers.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.proto.Calls.Continue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm calls} on real nodes, after real backups and restores. A journal shows every execution of a handler. */
@Tag("slow")
@Timeout(600)
final class CallsCommandTest {

    private static final int WAITING = 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @Test
    void listsWhatARestoredShardHasLostAndResolvesWithTheRealOutcomes() throws Exception {
        try (Tellers shards = new Tellers(folder, true, "a", "b", "c")) {
            shards.start("a", "b", "c");
            shards.pay("a", "b", 1);
            shards.awaitJournal("a", "paid1");
            shards.stop("b");
            shards.pay("a", "b", 2, 5);
            shards.backUp("a");
            shards.start("b");
            shards.pay("a", "b", 6, 10);
            shards.awaitJournal("a", "paid1 paid2 refunded5 paid6 refunded10");
            shards.pay("b", "a", 7);
            shards.awaitJournal("b", "credited1 credited2 credited6 paid7");
            shards.awaitNoKeptReplies("b");
            assertThat(shards.restore("a")).contains("'dsfm calls --continue'");
            shards.start("a", "b", "c");
            shards.awaitStopped("a", "b");
            String map = "--shards=" + shards.map();

            shards.pay("c", "b", 8);
            shards.awaitJournal("c", "paid8");
            assertThat(calls(run(WAITING, "calls", map, "--json")))
                    .containsExactly(
                            "a>b repeated #2 Credit 2 -> 2",
                            "a>b repeated #3 Credit 5 -> NOT_FOUND",
                            "a>b lost-by-sender #4 Credit 6 -> 6",
                            "a>b lost-by-sender #5 Credit 10 -> NOT_FOUND",
                            "b>a lost-by-receiver #1 Credit 7 -> 7");
            assertThat(run(WAITING, "calls", map).out())
                    .containsPattern("a +b +stopped +3 +2 ")
                    .containsPattern("c +b +running +1 +0 ")
                    .containsPattern("4 .* Credit \\{.*\"number\": ?6.*} -> \\{.*credited");
            run(0, "calls", map, "--shard=c");

            run(0, "snapshot", "--portable", map, "--shard=b");
            List<String> withoutLog = List.of(
                    "a>b repeated #2 Credit 2 -> 2",
                    "a>b repeated #3 Credit 5 -> NOT_FOUND",
                    "a>b lost-by-sender #4 Credit ? -> 6",
                    "a>b lost-by-sender #5 Credit ? -> NOT_FOUND",
                    "b>a lost-by-receiver #1 to #1");
            Tellers.await(() -> calls(run(WAITING, "calls", map, "--json")), withoutLog::equals);
            assertThat(calls(run(0, "calls", map, "--continue", "--json"))).isEqualTo(withoutLog);

            shards.awaitPair("a", "b", pair -> pair.getUnresolvedCalls() == 2);
            String id = unresolvedIds(run(WAITING, "calls", map, "--json")).get(0);
            assertThat(run(2, "calls", map, "--resolve=" + id, "--outcome={}").err())
                    .contains("the real outcome of " + id + " is known");
            run(0, "calls", map, "--resolve=all");
            assertThat(run(0, "calls", map, "--continue").out()).doesNotContain("stopped", "Continued");
            shards.pay("a", "b", 9);
            shards.awaitJournal("a", "paid1 paid2 refunded5 paid9");
            shards.awaitJournal("b", "credited1 credited2 credited6 paid7 credited8 credited9");

            shards.stop("c");
            CommandRun partial = CommandRun.of("calls", map, "--deadline=1s");
            assertThat(partial.exitCode()).isEqualTo(4);
            assertThat(partial.err()).contains("c: the calls could not be read");
        }
    }

    @Test
    void continuesARestoredReceiverOnlyOnceItsPeerKnowsItAndAlsoAfterAnInterruption() throws Exception {
        try (Tellers groups = new Tellers(folder, false, "a", "b")) {
            groups.start("a", "b");
            groups.pay("a", "b", 1);
            groups.awaitJournal("a", "paid1");
            groups.backUp("b");
            groups.pay("a", "b", 2, 5);
            groups.awaitJournal("a", "paid1 paid2 refunded5");
            groups.restore("b");
            groups.start("b");
            groups.awaitPair("b", "a", pair -> !pair.getStopped().isEmpty());

            // As long as the files of a name the original b, this one may be a drill.
            CommandRun drill = run(WAITING, "calls", "--continue", "--config=" + groups.config("b"));
            assertThat(drill.err()).contains("a has not heard from the restored b");
            assertThat(groups.pairs("a").getPairs(0).getPeerHistory())
                    .isNotEqualTo(groups.pairs("b").getHistory());

            groups.start("a");
            groups.awaitStopped("a", "b");
            groups.pay("a", "b", 3);
            String own = "--nodes=" + groups.address("a");
            assertThat(run(WAITING, "calls", own, "--continue").err()).contains("add --peer b --peer-nodes");
            assertThat(run(2, "calls", own, "--peer=b", "--peer-nodes=" + groups.address("a"))
                            .err())
                    .contains("these nodes serve another group: found 'a'");

            // The command ends after the first of its two inputs.
            Continue first = Continue.newBuilder()
                    .setPeer("a")
                    .setOwnHistory(groups.pairs("b").getHistory())
                    .setPeerHistory(groups.pairs("a").getHistory())
                    .build();
            groups.submit("b", "$Continue", first);
            String[] again = {
                "calls",
                "--continue",
                "--json",
                "--nodes=" + groups.address("b"),
                "--peer=a",
                "--peer-nodes=" + groups.address("a")
            };
            assertThat(calls(run(0, again)))
                    .containsExactly(
                            "a>b lost-by-receiver #2 Credit 2 -> 2", "a>b lost-by-receiver #3 Credit 5 -> NOT_FOUND");
            assertThat(calls(run(0, again))).isEmpty();
            groups.awaitJournal("a", "paid1 paid2 refunded5 paid3");
            groups.awaitJournal("b", "credited1 credited3");
        }
    }

    @Test
    void listsTheCallsInTheBackupsAfterAllShardsAreRestoredUntilTheyAreErased() throws Exception {
        try (Tellers shards = new Tellers(folder, true, "a", "b")) {
            shards.start("a", "b");
            shards.pay("a", "b", 1);
            shards.awaitJournal("a", "paid1");
            shards.backUp("a");
            shards.pay("a", "b", 2, 5);
            shards.awaitJournal("a", "paid1 paid2 refunded5");
            shards.pay("b", "a", 7);
            shards.awaitJournal("b", "credited1 credited2 paid7");
            shards.backUp("b");
            shards.restore("a");
            shards.restore("b");
            shards.start("a", "b");
            shards.awaitStopped("a", "b");
            String map = "--shards=" + shards.map();

            assertThat(calls(run(WAITING, "calls", map, "--json")))
                    .containsExactly(
                            "a>b lost-by-sender #2 Credit 2 -> 2",
                            "a>b lost-by-sender #3 Credit 5 -> NOT_FOUND",
                            "b>a lost-by-receiver #1 Credit 7 -> 7");

            Path file = shards.restoredCalls("b");
            byte[] damaged = Files.readAllBytes(file);
            damaged[damaged.length - 1] ^= 1;
            Files.write(file, damaged);
            assertThat(run(1, "calls", map, "--continue").err()).contains("the restored calls are damaged");

            shards.settings = "erasure: {max-age: 30d, log: 5s}";
            shards.start("b");
            Tellers.await(() -> Files.exists(file), exists -> !exists);
            assertThat(calls(run(WAITING, "calls", map, "--json")))
                    .containsExactly("a>b lost-by-sender #2 to #3", "b>a lost-by-receiver #1 to #1");
        }
    }

    @Test
    @Tag("extended")
    void listsTheCallsBeforeAnArchivesLastSnapshotIfTheRestoreReplaysThem() throws Exception {
        try (Tellers shards = new Tellers(folder, true, "a", "b")) {
            shards.start("a", "b");
            shards.pay("a", "b", 1);
            shards.awaitJournal("a", "paid1");
            shards.backUp("a");
            shards.pay("a", "b", 2);
            shards.awaitJournal("a", "paid1 paid2");
            String archive = folder.resolve("archive").toString();
            run(0, "archive", archive, "--once", "--snapshot", "--config=" + shards.config("b"));
            shards.restore("a");
            shards.restore("b", archive, "--replay-from=1");
            shards.start("a", "b");
            shards.awaitStopped("a", "b");

            assertThat(calls(run(WAITING, "calls", "--shards=" + shards.map(), "--json")))
                    .containsExactly("a>b lost-by-sender #2 Credit 2 -> 2");
        }
    }

    @Test
    @Tag("extended")
    void asksTheOperatorForOutcomesThatTwoRestoredGroupsHaveLost() throws Exception {
        try (Tellers groups = new Tellers(folder, false, "a", "b")) {
            groups.start("a", "b");
            groups.pay("a", "b", 1);
            groups.awaitJournal("a", "paid1");
            groups.stop("b");
            groups.pay("a", "b", 2, 3, 5);
            groups.backUp("a");
            groups.start("b");
            groups.pay("a", "b", 6, 7);
            groups.awaitJournal("a", "paid1 paid2 paid3 refunded5 paid6 paid7");
            groups.awaitNoKeptReplies("b");
            groups.backUp("b");
            groups.restore("a");
            groups.restore("b");
            Files.delete(groups.restoredCalls("b"));
            groups.start("a", "b");
            groups.awaitStopped("a", "b");
            String config = "--config=" + groups.config("a");

            assertThat(calls(run(0, "calls", config, "--continue", "--json")))
                    .containsExactly(
                            "a>b repeated #2 Credit 2 -> ?",
                            "a>b repeated #3 Credit 3 -> ?",
                            "a>b repeated #4 Credit 5 -> ?",
                            "a>b lost-by-sender #5 to #6");
            groups.awaitPair("a", "b", pair -> pair.getUnresolvedCalls() == 3);
            List<String> ids = unresolvedIds(run(WAITING, "calls", config, "--json"));
            String paid = "--resolve=" + ids.get(0);
            assertThat(run(WAITING, "calls", config, "--resolve=all").err()).contains(ids.get(2) + " is unknown");
            assertThat(run(1, "calls", config, paid).err()).contains("--outcome or --drop");
            assertThat(run(2, "calls", config, paid, "--outcome={\"sum\": 2}").err())
                    .contains("sum");
            assertThat(run(2, "calls", config, paid, "--outcome=rejected: NO").err())
                    .contains("found 'NO'; accepted: INVALID_ARGUMENT");

            run(0, "calls", config, paid, "--outcome={\"number\": 2}");
            run(0, "calls", config, "--resolve=" + ids.get(1), "--drop");
            run(0, "calls", config, "--resolve=" + ids.get(2), "--outcome=rejected: NOT_FOUND: no such account");
            assertThat(run(1, "calls", config, paid, "--drop").err()).contains("no such unresolved call");
            run(0, "calls", config);
            groups.awaitJournal("a", "paid1 paid2 refunded5");
            groups.awaitJournal("b", "credited1 credited2 credited3 credited6 credited7");
        }
    }

    @Test
    void continuesAGroupThatIsRestoredToBeforeItsFirstCallAndRetriesAFailedHandler() throws Exception {
        try (Tellers groups = new Tellers(folder, false, "a", "b")) {
            groups.start("a", "b");
            groups.awaitJournal("b", "");
            groups.backUp("b");
            groups.pay("a", "b", 1);
            groups.awaitJournal("a", "paid1");
            groups.restore("b");
            groups.start("b", "a");
            groups.awaitStopped("a", "b");
            String config = "--config=" + groups.config("a");
            assertThat(calls(run(0, "calls", config, "--continue", "--json")))
                    .containsExactly("a>b lost-by-receiver #1 Credit 1 -> 1");

            groups.pay("a", "b", Teller.UNLUCKY);
            groups.awaitPair("a", "b", pair -> pair.getUnresolvedCalls() == 1);
            assertThat(run(WAITING, "calls", config).out()).contains("(the reply handler failed)");
            assertThat(run(1, "calls", config, "--resolve=all").err()).contains("not yet");
            groups.pay("a", "b", Teller.UNLUCKY + 1);
            groups.awaitJournal("a", "paid1 paid14");
            run(0, "calls", config, "--resolve=all");
            groups.awaitJournal("a", "paid1 paid14 paid13");
            groups.awaitJournal("b", "credited13 credited14");

            assertThat(run(2, "calls", config, "--peer=c").err()).contains("--peer: found 'c'");
            assertThat(run(2, "calls", config, "--resolve=all", "--drop").err()).contains("the id of one call");
        }
    }

    @Test
    void refusesToRestoreAGroupWithPeersUnlessItsFileHasItsFirstName() throws Exception {
        try (Tellers groups = new Tellers(folder, false, "a", "b")) {
            CommandRun restore =
                    CommandRun.of("restore", "a.backup", "--config=" + groups.config("a"), "--set=group=a-drill");

            assertThat(restore.exitCode()).isEqualTo(2);
            assertThat(restore.err()).contains("{name: FIRST, group: a-drill}");
        }
    }

    /** Abbreviates the listed calls and ranges. A question mark stands for a request or outcome that is not shown. */
    private static List<String> calls(CommandRun run) throws IOException {
        List<String> calls = new ArrayList<>();
        for (JsonNode line : lines(run)) {
            String gap = line.path("from").asText() + ">" + line.path("to").asText() + " "
                    + line.path("kind").asText() + " #";
            if (line.get("type").asText().equals("range")) {
                calls.add(gap + line.get("first") + " to #" + line.get("last"));
            } else if (line.get("type").asText().equals("call")) {
                String rejection = line.at("/replyFields/@rejected/code").asText("?");
                calls.add(gap + line.get("number") + " " + line.get("method").asText() + " "
                        + line.at("/requestFields/number").asText("?") + " -> "
                        + line.at("/replyFields/number").asText(rejection));
            }
        }
        return calls;
    }

    private static List<String> unresolvedIds(CommandRun run) throws IOException {
        return lines(run).stream()
                .filter(line -> line.get("type").asText().equals("unresolved"))
                .map(line -> line.get("id").asText())
                .toList();
    }

    private static List<JsonNode> lines(CommandRun run) throws IOException {
        return JSON.readerFor(JsonNode.class).<JsonNode>readValues(run.out()).readAll();
    }
}
