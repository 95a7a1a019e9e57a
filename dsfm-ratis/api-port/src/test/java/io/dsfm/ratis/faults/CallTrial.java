package io.dsfm.ratis.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.faults.Groups.Group;
import io.dsfm.ratis.faults.Trial.Outcome;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs one case of {@link Protocol#CALL}: group {@code a} makes its first calls to group {@code b}, and a fault interrupts their
 * delivery. Once everything is healed, each call must have been executed once, in order, and have had its one reply.
 */
final class CallTrial {

    private static final Duration SEND_INTERVAL = Duration.ofMillis(40);
    /** A busy sender stops after this many commands, because only an idle pair has its last message. */
    private static final int BUSY_COMMANDS = 25;

    private final Case test;
    private final Groups groups;
    private final Group sender;
    private final Group receiver;
    private final Trap trap;
    /** In the order of their submission. */
    private final List<String> calls = new ArrayList<>();

    private final List<CompletableFuture<?>> commands = new CopyOnWriteArrayList<>();

    private CallTrial(Case test, Groups groups) {
        this.test = test;
        this.groups = groups;
        sender = groups.add("a", test.voters());
        receiver = groups.add("b", test.voters());
        trap = new Trap(test, groups);
    }

    static Outcome run(Case test, Path directory) {
        List<String> failures = new ArrayList<>();
        CallTrial trial;
        try (Groups groups = new Groups(directory, test.release(), Trial.flushPause(test))) {
            trial = new CallTrial(test, groups);
            try {
                trial.run();
            } catch (AssertionError | RuntimeException e) {
                failures.add(e.getMessage() + " [" + directory.getFileName() + ": " + groups.describe() + "]");
            }
        }
        failures.addAll(0, trial.groups.cluster().failures());
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            failures.add("the nodes' files cannot be deleted: " + e);
        }
        String failure = failures.isEmpty() ? null : String.join("; ", failures);
        return new Outcome(test, trial.trap.passed(), trial.trap.sprung.isDone(), failure);
    }

    private void run() {
        sender.start(receiver);
        receiver.start();
        sender.awaitSettled();
        receiver.awaitSettled();

        groups.cluster().links().intercept(trap);
        interrupt();
        groups.cluster().links().intercept(groups.cluster().links()::pass);
        groups.cluster().heal();

        send();
        commands.forEach(command -> Operator.require("a command", command));
        Operator.require("the end of the delivery", this::isDelivered);
        Operator.require("the sender's nodes catch up", sender.operator::isSettled);
        Operator.require("the receiver's nodes catch up", receiver.operator::isSettled);
        check();
    }

    private void interrupt() {
        send();
        while (test.isBusy() && commands.size() < BUSY_COMMANDS && !Threads.await(SEND_INTERVAL, trap.sprung)) {
            send();
        }
        // On a thread of its own, since the fault may hold up its queries.
        CompletableFuture<?> delivered = CompletableFuture.runAsync(
                () -> Operator.require("the delivery without a fault", () -> trap.sprung.isDone() || isDelivered()),
                Threads::start);
        Threads.await(Stage.BOUND, CompletableFuture.anyOf(trap.sprung, delivered));
        if (!Threads.await(Trial.TRAILING_TIME, trap.sprung)) {
            Operator.require("the delivery without a fault", delivered);
            return;
        }
        send();
        if (partsLeaders(trap.sprung.join())) {
            Threads.pause(Trial.FAULT_TIME);
        } else {
            sender.awaitReplies(calls.size()); // both groups have a quorum, and can reach each other
        }
    }

    private boolean partsLeaders(Message at) {
        boolean isCut =
                List.of(Fault.CUT_FORWARD, Fault.CUT_BACK, Fault.CUT_BOTH).contains(test.fault());
        return isCut && !groups.groupOf(at.from()).equals(groups.groupOf(at.to()));
    }

    /** Submits a command with three calls, of which the receiver rejects the second. */
    private void send() {
        int next = calls.size() + 1;
        List<String> three = List.of("b:" + next, "b:" + (next + 1) + Journals.UNWANTED, "b:" + (next + 2));
        calls.addAll(three);
        commands.add(sender.send(String.join(" ", three), Release.GROUP));
    }

    /** Whether nothing is pending, and the receiver has discarded its replies. */
    private boolean isDelivered() {
        if (!commands.stream().allMatch(CompletableFuture::isDone)) {
            return false;
        }
        Calls.Pairs sent = Operator.require("the sender's outbox", sender.outbox());
        if (sent.getPairsList().stream().anyMatch(pair -> pair.getPendingCalls() > 0)) {
            return false;
        }
        return Operator.require("the receiver's outbox", receiver.outbox()).getPairsList().stream()
                .flatMap(pair -> pair.getReceivedList().stream())
                .allMatch(stream -> stream.getKeptReplies() == 0);
    }

    private void check() {
        List<String> taken = new ArrayList<>();
        List<String> replies = new ArrayList<>();
        for (String call : calls) {
            if (call.endsWith(Journals.UNWANTED)) {
                replies.add(call + "=FAILED_PRECONDITION");
            } else {
                taken.add(call);
                replies.add(call + "=" + taken.size());
            }
        }
        assertThat(sender.journal(Journals.SENT)).as("sent").isEqualTo(calls);
        assertThat(receiver.journal(Journals.TAKEN)).as("taken").isEqualTo(taken);
        assertThat(sender.journal(Journals.REPLIES)).as("replies").isEqualTo(replies);
        for (Group group : List.of(sender, receiver)) {
            assertThat(Operator.require("an outbox", group.outbox()).getPairsList())
                    .singleElement()
                    .matches(pair -> pair.getStopped().isEmpty() && pair.getUnresolvedCalls() == 0);
        }
    }
}
