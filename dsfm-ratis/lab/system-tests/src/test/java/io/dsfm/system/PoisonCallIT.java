package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Calls, timers and queries that never end or that end the JVM, in the sample ledger on node processes. */
@ExtendWith(ColdNodes.class)
@Timeout(900)
final class PoisonCallIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final InstanceProfile HEAP = InstanceProfile.of("heap");
    private static final long OPENING_CENTS = 1_000_000;
    private static final long POISON_CENTS = 1_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private MixedJdkGroup group;
    private GroupClient client;
    /** The sum of the acknowledged transfers from account 1 to account 2. */
    private long movedCents;
    /** The number of calls and timers that the group must have failed. */
    private int failures;

    /** One group serves all cases, because starting nodes takes most of the time, and the replays need their log. */
    @Test
    @Tag("extended")
    void aGroupOfMixedJdksFailsOnlyThePoisonCallsAndKeepsEveryAcknowledgedCall() throws Exception {
        Path flag = directory.resolve("slow");
        Path jar = PoisonedLedger.build(directory.resolve("jars"), flag);
        Path backup = directory.resolve("backup");
        try (MixedJdkGroup original = new MixedJdkGroup(directory.resolve("original"), jar, 3);
                GroupClient connected = original.connect()) {
            group = original;
            client = connected;
            group.start();
            group.awaitReady();
            openAccounts();

            failsCallsThatANodeCanAbort();
            failsALoopingTimer();
            failsKeyedRetriesWithOneDecision();
            fails("Hang");
            failsALoopThroughALeaderKill();
            fails("LoopAgain"); // the former leader is still down
            abortsASlowQueryWithoutAQuarantine();
            assertThat(group.takeDeaths()).isEmpty();

            losesOneNodeToACrashingQuery();
            failsACallThatCrashesTheJvm();
            fails("AllocateForever"); // may fill the heap, and so end a node, before the node can stop it
            keepsAnAcknowledgedCallThatReplaysSlowly(flag);
            group.dsfm("n2", "backup", backup.toString(), "--deadline", "2m").finish();
            assertThat(group.takeDeaths()).isEmpty();
        }
        restoresTheSameBalances(backup, jar, flag);
    }

    private void failsCallsThatANodeCanAbort() throws Exception {
        for (String method : List.of("Recurse", "CatchOverflow", "CatchOutOfMemory", "AllocateHugeArray", "Exit")) {
            fails(method);
        }
    }

    private void failsALoopingTimer() throws Exception {
        transfers("LoopLater");
        awaitOneMoreFailure();
    }

    /** The client sends the copies without waiting, so they enter the log while the first one runs. */
    private void failsKeyedRetriesWithOneDecision() throws Exception {
        SubmitOptions keyed = SubmitOptions.DEFAULT.withIdempotencyKey("retried");
        List<CompletableFuture<Result>> copies = Stream.generate(() -> client.submit(poison("LoopWithKey"), keyed))
                .limit(4)
                .toList();

        Result first = group.await(copies.get(0));
        assertThat(reply(first).code()).isEqualTo(Code.INTERNAL);
        for (CompletableFuture<Result> copy : copies) {
            assertThat(group.await(copy).sequence()).isEqualTo(first.sequence());
            assertThat(copy.get().reply()).isEqualTo(first.reply());
        }
        awaitOneMoreFailure();
    }

    private void failsALoopThroughALeaderKill() throws Exception {
        Status leader = group.awaitLeader();
        CompletableFuture<Result> loop = client.submit(poison("Loop"));
        group.awaitStatuses(
                "the loop in every log",
                all -> all.stream().allMatch(status -> status.getLastLogIndex() > leader.getLastLogIndex()));

        group.kill(leader.getNode());

        assertThat(reply(group.await(loop)).code()).isEqualTo(Code.INTERNAL);
        awaitOneMoreFailure();
        assertThat(group.logs()).contains("the group has failed a call", "Ledger.loop(Ledger.java:");
    }

    private void abortsASlowQueryWithoutAQuarantine() throws Exception {
        Status before = group.awaitLeader();
        group.start(); // the node that is down catches up meanwhile

        byte[] answer = group.await(client.query(LedgerLoad.request("Scan", 1)));

        assertThat(Reply.decode(ByteBuffer.wrap(answer)).code()).isEqualTo(Code.INTERNAL);
        transfers("Transfer");
        assertThat(group.logs()).contains("aborting a query that exceeded its deadline");
        assertThat(group.awaitReady())
                .filteredOn(status -> status.getNode().equals(before.getNode()))
                .singleElement()
                .satisfies(after -> assertThat(after.getInstances(0).getQuarantines())
                        .isEqualTo(before.getInstances(0).getQuarantines()));
    }

    private void losesOneNodeToACrashingQuery() throws Exception {
        byte[] query = LedgerLoad.request("CrashingQuery", 1);
        assertThatThrownBy(() -> group.await(client.query(query))).hasMessageContaining("crashed");
        group.awaitDeath();

        assertThatThrownBy(() -> group.await(client.query(query))).hasMessageContaining("the query is refused");

        transfers("Transfer");
        group.awaitReady();
        assertThat(group.takeDeaths()).hasSize(1);
    }

    private void failsACallThatCrashesTheJvm() throws Exception {
        fails("Crash");
        group.awaitReady();
        assertThat(group.takeDeaths()).hasSizeGreaterThan(1).doesNotHaveDuplicates();
    }

    /** No node has a snapshot, so each also replays all the failures above. */
    private void keepsAnAcknowledgedCallThatReplaysSlowly(Path flag) throws Exception {
        transfers("SlowIfFlagged");
        group.killAll();
        group.deleteLocalSnapshots();
        group.takeDeaths(); // only those of the replay count
        Files.createFile(flag);

        group.start();

        hasTheAcknowledgedBalances();
        long sequence = transfers("Transfer");
        List<Status> statuses = group.awaitStatuses(
                "the end of the replay",
                all -> all.stream().allMatch(status -> status.getInstances(0).getSequence() == sequence));
        assertThat(statuses).allSatisfy(status -> {
            assertThat(status.getSnapshotIndex()).isNotPositive();
            assertThat(status.getLastDivergence()).isEmpty();
            assertThat(status.getSkippedInputsCount()).isEqualTo(failures);
        });
        assertThat(statuses.stream().map(status -> status.getInstances(0)).map(InstanceStatus::getQuarantines))
                .containsOnly(0L);
    }

    private void restoresTheSameBalances(Path backup, Path jar, Path flag) throws Exception {
        try (MixedJdkGroup restored = new MixedJdkGroup(directory.resolve("restored"), jar, 1);
                GroupClient connected = restored.connect()) {
            group = restored;
            client = connected;
            group.dsfm("n1", "restore", backup.toString()).finish();
            Files.delete(flag);
            group.start();

            hasTheAcknowledgedBalances();
        }
    }

    @Test
    void anotherImplementationThatFinishesTheCallWins() throws Exception {
        long loop = 13;
        long recursion = 14;
        Path buggy = new LedgerJars(directory.resolve("buggy")).withBug("""
                while (request.getCents() == %d) { }
                if (request.getCents() == %d) { transfer(request, context); }
                """.formatted(loop, recursion));
        Path sound = new LedgerJars(directory.resolve("sound")).first();
        List<InstanceProfile> instances =
                List.of(HEAP.from(buggy).named("buggy"), HEAP.from(sound).named("sound"));
        ClusterOptions options = ClusterOptions.of("ledger", directory, Collections.nCopies(3, List.of("heap")))
                .withConfiguration(config -> config.withInstances(instances));
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient connected = GroupClient.connect(
                        new ClientOptions(cluster.clientAddresses(), options.group(), 1, 16, TIMEOUT))) {
            client = connected;
            cluster.awaitReady(TIMEOUT);
            openAccounts();

            for (long cents : List.of(recursion, loop)) {
                Result result = client.submit(LedgerLoad.request("Transfer", 1, 2, cents))
                        .get();
                movedCents += cents;
                assertThat(LedgerLoad.field(result.reply(), 1)).isEqualTo(OPENING_CENTS - movedCents);
            }
        }
    }

    private void openAccounts() throws Exception {
        client.submit(LedgerLoad.request("Open", 1, OPENING_CENTS)).get();
        client.submit(LedgerLoad.request("Open", 2, 0)).get();
    }

    private void fails(String method) throws Exception {
        Result result = group.await(client.submit(poison(method)));
        assertThat(reply(result).code()).as(method).isEqualTo(Code.INTERNAL);
        awaitOneMoreFailure();
    }

    /** Every running node records the decision, the failed call leaves no trace, and the next call succeeds. */
    private void awaitOneMoreFailure() throws Exception {
        failures++;
        assertThat(group.awaitStatuses(
                        "failure number " + failures,
                        all -> all.stream().allMatch(status -> status.getSkippedInputsCount() >= failures)))
                .allSatisfy(status -> assertThat(status.getSkippedInputsCount()).isEqualTo(failures));
        transfers("Transfer");
    }

    /** Moves one cent, and returns the call's sequence. */
    private long transfers(String method) throws Exception {
        Result result = submitOnceHeapsHaveRoom(LedgerLoad.request(method, 1, 2, 1));
        movedCents++;
        assertThat(LedgerLoad.field(result.reply(), 1)).isEqualTo(OPENING_CENTS - movedCents);
        return result.sequence();
    }

    /** On a slow machine, a call that has filled the heaps can make the group refuse the next ones. */
    private Result submitOnceHeapsHaveRoom(byte[] request) throws Exception {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return group.await(client.submit(request));
            } catch (ExecutionException e) {
                boolean isFull = e.getCause() instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.HEAP_FULL;
                if (!isFull || System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                    throw e;
                }
            }
        }
    }

    private void hasTheAcknowledgedBalances() throws Exception {
        assertThat(balance(1)).isEqualTo(OPENING_CENTS - movedCents);
        assertThat(balance(2)).isEqualTo(movedCents);
    }

    private long balance(long account) throws Exception {
        return LedgerLoad.field(group.await(client.query(LedgerLoad.request("GetAccount", account))), 2);
    }

    private static byte[] poison(String method) {
        return LedgerLoad.request(method, 1, 2, POISON_CENTS);
    }

    private static Reply reply(Result result) {
        return Reply.decode(ByteBuffer.wrap(result.reply()));
    }
}
