package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkipStep;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dsfm skip}: skips one input on all nodes. The leader records the skip in the log, so a repetition is harmless.
 */
@Command(
        name = "skip",
        description = {
            "Skips an input or timer on which the state machine hangs, throws or crashes, on all nodes. A service normally fails such a call automatically.",
            "Every stuck instance is restored from its latest snapshot and replays the log without the input. The input's caller gets an error, as do retries with its idempotency key, and its sequence passes to the next input. Stop the caller first if it would send the input again without a key.",
            "A majority of the voters must answer. Nothing changes if a result for the input may have been released. Repeat the command if it is interrupted."
        })
public final class SkipCommand extends GroupCommand {

    private static final long RETRY_MILLIS = 100;

    @Option(
            names = "--sequence",
            required = true,
            paramLabel = "N",
            description = "The sequence at which 'dsfm status' shows the instances to be stuck.")
    private long sequence;

    @Option(
            names = "--input",
            paramLabel = "ID",
            description = "Chooses among several inputs that have had this sequence. The command lists their ids.")
    private @Nullable String inputId;

    @Override
    public Integer call() throws Exception {
        List<NodeAnswer<Status>> answers = NodeRequests.glanceAtAll(group);
        GroupIds.requireOne(answers);
        NodeRequests.requireAnyAnswer(answers);
        List<Status> statuses = NodeAnswer.values(answers).toList();
        List<NodeAddress> nodes = answers.stream()
                .filter(NodeAnswer::isOk)
                .map(NodeAnswer::address)
                .toList();
        SkippedInput input = choose(statuses);
        if (isFinal(statuses, input)) {
            ask(nodes, SkipStep.CHECK_INPUT, input); // for the permission
            print("the input was already skipped: " + describe(input));
            return ExitCode.OK.code();
        }
        requireQuorum(statuses);
        List<String> objections = objections(nodes, input);
        if (!objections.isEmpty()) {
            throw CommandException.failed(
                    "nothing was skipped, because the input may have a result: " + String.join("; ", objections));
        }
        List<NodeAnswer<String>> replies = ask(nodes, SkipStep.SKIP_INPUT_WITH_KEY, input);
        if (replies.stream().noneMatch(NodeAnswer::isOk)) {
            throw failure(
                    "the skip is not confirmed; repeat the command, with the version of DSFM that the nodes run: ",
                    replies.get(0));
        }
        print("skipped the input: " + describe(input) + "; the stuck instances are being restored");
        return ExitCode.OK.code();
    }

    /** Finds the input among those that instances are stuck on, and those of earlier runs of this command. */
    private SkippedInput choose(List<Status> statuses) throws CommandException {
        Set<SkippedInput> known = new LinkedHashSet<>();
        for (Status status : statuses) {
            status.getSkippedInputsList()
                    .forEach(input -> known.add(input.toBuilder().clearSkipped().build()));
            status.getInstancesList().stream()
                    .map(InstanceStatus::getStuck)
                    .filter(fault ->
                            fault.getCall().equals("input") || fault.getCall().equals("timer"))
                    .forEach(fault -> known.add(inputOf(fault)));
        }
        List<SkippedInput> found = known.stream()
                .filter(input -> input.getSequence() == sequence)
                .filter(input -> inputId == null || inputId.equals(id(input)))
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        if (found.size() > 1) {
            throw CommandException.failed(
                    "nothing was skipped, because several inputs have had this sequence; choose one with --input: "
                            + list(found, statuses));
        }
        String others = known.isEmpty() ? "" : "; found: " + list(known, statuses);
        throw CommandException.failed(
                "nothing was skipped, because no instance has thrown or crashed on that input, or been in it for"
                        + " arbiter.stall: sequence=" + sequence + others);
    }

    private static String list(Collection<SkippedInput> inputs, List<Status> statuses) {
        return inputs.stream()
                .map(input -> describe(input) + (isFinal(statuses, input) ? " (already skipped)" : " (stuck)"))
                .collect(Collectors.joining("; "));
    }

    private static SkippedInput inputOf(InstanceFault fault) {
        return SkippedInput.newBuilder()
                .setTerm(fault.getTerm())
                .setIndex(fault.getIndex())
                .setPosition(fault.getPosition())
                .setSequence(fault.getSequence())
                .build();
    }

    private static boolean isFinal(List<Status> statuses, SkippedInput input) {
        SkippedInput skipped = input.toBuilder().setSkipped(true).build();
        return statuses.stream()
                .anyMatch(status -> status.getSkippedInputsList().contains(skipped));
    }

    /** Any node's view of the voters will do, because a change of members may be in progress. */
    private static void requireQuorum(List<Status> statuses) throws CommandException {
        Set<String> present = statuses.stream().map(Status::getNode).collect(Collectors.toSet());
        List<String> missing = List.of();
        for (Status status : statuses) {
            List<String> voters = status.getMembersList().stream()
                    .filter(MemberStatus::getVotes)
                    .map(MemberStatus::getNode)
                    .toList();
            missing = voters.stream().filter(voter -> !present.contains(voter)).toList();
            if (2 * missing.size() < voters.size()) {
                return;
            }
        }
        throw CommandException.unreachable(
                "nothing was changed, because a skip needs a quorum, and these voters do not answer: nodes=" + missing
                        + "; start them, and repeat the command");
    }

    /** Fails unless each node has answered. */
    private List<String> objections(List<NodeAddress> nodes, SkippedInput input) throws Exception {
        List<String> objections = new ArrayList<>();
        for (NodeAnswer<String> answer : ask(nodes, SkipStep.CHECK_INPUT, input)) {
            if (answer.value() == null) {
                throw failure(
                        "nothing was changed, because a node cannot take part, or runs an older version of DSFM: ",
                        answer);
            }
            if (!answer.value().isEmpty()) {
                objections.add(answer.address().node() + ": " + answer.value());
            }
        }
        return objections;
    }

    private static CommandException failure(String outcome, NodeAnswer<String> answer) {
        return new CommandException(answer.exitCode(), outcome + answer.address() + ": " + answer.reason());
    }

    private List<NodeAnswer<String>> ask(List<NodeAddress> nodes, SkipStep step, SkippedInput input) throws Exception {
        SkipRequest request =
                SkipRequest.newBuilder().setStep(step).setInput(input).build();
        long endNanos = System.nanoTime() + group.deadline().toNanos() / 2;
        List<NodeAnswer<String>> answers = NodeRequests.ask(nodes, group, client -> send(client, request, endNanos));
        NodeRequests.requirePermitted(answers);
        return answers;
    }

    /** Waits for a node that has not become stuck yet. */
    private static CompletableFuture<String> send(NodeClient client, SkipRequest request, long endNanos) {
        return client.skip(request).exceptionallyCompose(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            boolean isBusy =
                    cause instanceof RefusedException refused && refused.reason() == RefusedException.Reason.OVERLOADED;
            if (!isBusy || System.nanoTime() - endNanos > 0) {
                return CompletableFuture.failedFuture(failure);
            }
            Executor later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, later).thenCompose(done -> send(client, request, endNanos));
        });
    }

    private static String id(SkippedInput input) {
        return input.getTerm() + "." + input.getPosition();
    }

    private static String describe(SkippedInput input) {
        return "sequence=" + input.getSequence() + ", index=" + input.getIndex() + ", input=" + id(input);
    }
}
