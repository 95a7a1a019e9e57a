package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import io.dsfm.ratis.network.gateway.FakeNode.Fate;
import io.dsfm.ratis.proto.Subscribed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that ask a group, against a group in memory behind real gateways. */
@Tag("slow")
@Timeout(60)
final class ClientCommandsTest {

    private final FakeGroup group = new FakeGroup();
    private final FakeNode first = group.addNode().listen();
    private final FakeNode second = group.addNode().listen();

    @AfterEach
    void closeGroup() {
        group.close();
    }

    @Test
    void submitPrintsSequenceReplyAndEvents() {
        CommandRun run = run("submit", "--hex", "00ff");

        assertThat(run.err()).isEmpty();
        assertThat(run.exitCode()).isZero();
        assertThat(run.out().lines()).containsExactly("1\t00ff\t7 6576656e74");
    }

    @Test
    void submitPrintsALineForEachLineOfStandardInput() {
        String input = String.join(
                "\n", IntStream.range(0, 3_000).mapToObj("%06x"::formatted).toList());

        CommandRun run = CommandRun.of(Map.of(), input, arguments("submit", "--hex", "--window", "64", "-"));

        assertThat(run.exitCode()).isZero();
        List<String> lines = run.out().lines().toList();
        assertThat(lines).hasSize(3_000);
        assertThat(lines.get(2_999)).startsWith("3000\t000bb7\t");
    }

    @Test
    void submitGoesOnAfterALineThatIsNoInput() {
        CommandRun run = CommandRun.of(Map.of(), "00\n\nzz\n01\n", arguments("submit", "--hex", "-"));

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out().lines())
                .hasSize(3)
                .anyMatch(line -> line.startsWith("error\tnot hexadecimal: text='zz'"))
                .anyMatch(line -> line.startsWith("2\t01"));
    }

    @Test
    void submitReadsLinesInTheEncodingOfPowerShell() {
        String input = "00\r\n01\r\n".replaceAll("(?s).", "$0\0"); // UTF-16

        CommandRun run = CommandRun.of(Map.of(), input, arguments("submit", "--hex", "-"));

        assertThat(run.out().lines()).hasSize(2).allMatch(line -> line.matches("[12]\t0[01]\t.*"));
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void textThatCouldNotBeDecodedIsRefused() {
        assertThat(run("submit", "--hex", "0\ufffd").err()).contains("invalid text encoding");
        assertThat(run("query", "--hex", "0\ufffd").exitCode()).isEqualTo(2);
    }

    @Test
    void submitWaitsUntilTheDeadlineForANodeThatTellsItsApplication() {
        long startNanos = System.nanoTime();

        CommandRun run = CommandRun.of("submit", "--nodes", "127.0.0.1:" + freePort(), "--deadline", "1s", "x");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(System.nanoTime() - startNanos).isGreaterThan(800_000_000);
    }

    @Test
    void aNodeThatHangsDoesNotTakeTheTimeOfTheOthers() throws IOException {
        long startNanos = System.nanoTime();
        try (ServerSocket hanging = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String nodes = "127.0.0.1:" + hanging.getLocalPort() + "," + first.hostPort();

            CommandRun run = CommandRun.of("query", "--nodes", nodes, "--deadline", "20s", "x");

            assertThat(run.err()).contains("application 'counter' is not on the class path"); // which the other told
            assertThat(System.nanoTime() - startNanos).isLessThan(TimeUnit.SECONDS.toNanos(15));
        }
    }

    @Test
    void submitWithoutAnswerTellsThatTheOutcomeIsUnknown() {
        first.decideFates(request -> Fate.LOST);

        CommandRun run = run("submit", "--hex", "--deadline", "300ms", "00");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).startsWith("dsfm submit: ").doesNotContain("\tat ");
    }

    @Test
    void submitWithoutALeaderSaysSo() {
        group.lead(null);

        CommandRun run = run("submit", "--hex", "--deadline", "300ms", "00");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("no leader opened a session").contains("waited=300ms");
    }

    @Test
    void aDeadlineThatPassesWhileTheClientStartsIsATimeoutToo() {
        GroupOptions options = new GroupOptions();
        new CommandLine(CommandSpec.create().addMixin("group", CommandSpec.forAnnotatedObject(options)))
                .registerConverter(HostPort.class, GroupOptions::parseAddress)
                .parseArgs("--nodes", first.hostPort().toString());
        group.lead(null);
        CompletableFuture<?> expired;
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(List.of(first.hostPort())).build())) {
            expired = client.submit(new byte[1], Duration.ofMillis(1));
            assertThatThrownBy(expired::join).hasCauseInstanceOf(RefusedException.class);
        }

        assertThatThrownBy(() -> GroupAnswers.await(expired, options, "no leader opened a session"))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.UNREACHABLE));
    }

    @Test
    void submitNamesTheApplicationThatItCannotRead() {
        CommandRun run = run("submit", "hello");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("application 'counter' is not on the class path");
    }

    @Test
    void queryPrintsTheAnswer() throws IOException {
        assertThat(run("query", "--hex", "0a", "0b").exitCode()).isEqualTo(2);
        assertThat(run("query", "--hex", "0a0b").out().lines()).containsExactly("0a0b");
        JsonNode json = new ObjectMapper()
                .readTree(run("query", "--hex", "--json", "0a0b").out());
        assertThat(json.get("answerHex").textValue()).isEqualTo("0a0b");
    }

    @Test
    void tailWithRequestsNamesAnOlderNodeAsTheCause() {
        CommandRun run = run("tail", "--hex", "--requests", "--deadline", "1s");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("runs a DSFM version without --requests");
    }

    @Test
    void tailFromBeyondTheNewestResultMindsItsDeadline() {
        first.onSubscribe((request, sink) -> sink.onSubscribed(Subscribed.newBuilder()
                .setSubscriptionId(request.getSubscriptionId())
                .setFirstSequence(request.getFromSequence())
                .setNewestSequence(3)
                .build()));

        CommandRun run = run("tail", "--hex", "--from", "9", "--deadline", "2s");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("--from 9, newest=3");
    }

    @Test
    void statusShowsAllMembersOfTheGroupThoughOneWasNamed() {
        CommandRun run = CommandRun.of("status", "--nodes", second.hostPort().toString());

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).contains("group test, application counter");
        assertThat(run.out().lines())
                .anyMatch(line -> line.startsWith("n1 ") && line.contains("leader"))
                .anyMatch(line -> line.startsWith("n2 ") && line.contains("follower"));
    }

    @Test
    void statusNamesTheNodesThatCannotBeReached() throws IOException {
        second.close();

        CommandRun run = run("status", "--json");

        assertThat(run.exitCode()).isZero();
        JsonNode nodes = new ObjectMapper().readTree(run.out()).get("nodes");
        assertThat(nodes.get(0).get("reachable").booleanValue()).isTrue();
        assertThat(nodes.get(1).get("reachable").booleanValue()).isFalse();
        assertThat(nodes.get(1).get("reason").textValue()).contains("refused");
    }

    @Test
    void withoutAnyNodeEachIsNamedWithTheReason() {
        String address = "127.0.0.1:" + freePort();

        for (String command : List.of(
                "status",
                "snapshot",
                "backup x",
                "transfer n1",
                "dispute --continue-from n1",
                "query --deadline 300ms x",
                "submit --deadline 300ms x")) {
            CommandRun run = CommandRun.of(Map.of("DSFM_NODES", address), "", command.split(" "));

            assertThat(run.exitCode()).as(command).isEqualTo(4);
            assertThat(run.err()).as(command).contains("no node can be reached").contains(address);
        }
    }

    @Test
    void snapshotNamesTheNodeThatFailed() {
        CommandRun run = run("snapshot", "n2");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("n2 at 127.0.0.1").contains("disk full");
        assertThat(run.err()).doesNotContain("n1");
    }

    @Test
    void transferTurnsToTheLeader() {
        assertThat(run("transfer", "n2").out())
                .isEqualTo("n2 is now the leader, replacing n1" + System.lineSeparator());
        assertThat(run("transfer", "n1").out()).isEqualTo("n1 is already the leader" + System.lineSeparator());
    }

    @Test
    void transferStartsOnlyOnceTheTargetHasCaughtUp() {
        AtomicLong applied = new AtomicLong();
        List<Long> appliedAtTransfer = new CopyOnWriteArrayList<>();
        first.appliedIndex = () -> 5;
        second.appliedIndex = applied::incrementAndGet;
        first.duringTransfer(() -> appliedAtTransfer.add(applied.get()));

        assertThat(run("transfer", "--deadline", "60s", "n2").exitCode()).isZero();
        assertThat(appliedAtTransfer).containsExactly(5L);
    }

    @Test
    @Tag("slow")
    void transferLetsTheLeaderJudgeATargetThatAlwaysLags() {
        first.appliedIndex = () -> 5;

        assertThat(run("transfer", "--deadline", "60s", "n2").exitCode()).isZero();
    }

    @Test
    void transferWaitsWhileTheLeaderFindsTheTargetUnready() {
        Iterator<String> refusals = List.of("cannot transfer leadership to n2: it is still restoring its state", "")
                .iterator();
        first.duringTransfer(() -> first.failTransfers(refusals.next()));

        assertThat(run("transfer", "--deadline", "60s", "n2").exitCode()).isZero();
    }

    @Test
    void transferDoesNotWaitForANodeWithoutAVoteOrOneThatIsDown() {
        AtomicLong attempts = new AtomicLong();
        first.duringTransfer(attempts::incrementAndGet);

        first.failTransfers("cannot transfer leadership to n2: it is not a voter");
        assertThat(run("transfer", "n2").exitCode()).isEqualTo(1);
        second.close();
        first.failTransfers("cannot transfer leadership to n2: it is not connected");
        assertThat(run("transfer", "n2").exitCode()).isEqualTo(1);

        assertThat(attempts).hasValue(2);
    }

    @Test
    void transferNamesWhoCouldLead() {
        CommandRun run = run("transfer", "n9");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("'n9'").contains("n1 at ").contains("n2 at ");
    }

    @Test
    void aTransferThatFailsNamesTheNodeThatDoesNotAnswer() {
        first.failTransfers("timed out");
        second.close();

        CommandRun run = run("transfer", "n2");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("timed out").contains("n2 does not answer: ");
    }

    @Test
    void removesALeaderThatLosesAnElectionDuringItsTransfer() {
        first.failTransfers("timed out");
        first.duringTransfer(() -> group.lead(second));

        CommandRun run = removeLeader();

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(group.voters).containsExactly("n2");
    }

    @Test
    void keepsALeaderThatStillLeadsAfterAFailedTransfer() {
        first.failTransfers("timed out");

        CommandRun run = removeLeader();

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("could not transfer leadership", "timed out");
        assertThat(group.voters).containsExactlyInAnyOrder("n1", "n2");
    }

    private CommandRun removeLeader() {
        group.voters.addAll(List.of("n1", "n2"));
        return CommandRun.of("member", "remove", "--nodes", first.hostPort() + "," + second.hostPort(), "n1");
    }

    @Test
    void transferWithoutALeaderSaysSo() {
        group.lead(null);

        CommandRun run = run("transfer", "--deadline", "2s", "n2");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("the group has no leader");
    }

    @Test
    void transferWaitsForTheElectionUnderWay() {
        group.lead(null);
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(() -> group.lead(first));

        assertThat(run("transfer", "n2").out())
                .isEqualTo("n2 is now the leader, replacing n1" + System.lineSeparator());
    }

    private static int freePort() {
        return FreePorts.find(1).get(0);
    }

    private CommandRun run(String... arguments) {
        return CommandRun.of(Map.of(), "", arguments(arguments));
    }

    private String[] arguments(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(1, List.of("--nodes", first.hostPort() + "," + second.hostPort()));
        return all.toArray(String[]::new);
    }
}
