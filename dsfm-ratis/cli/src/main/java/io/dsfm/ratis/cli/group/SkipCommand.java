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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code dsfm skip}: skips one input on all nodes. The command coordinates a two-phase commit, since the group may have
 * no leader. All of its state is on the nodes, so a repetition continues where it stopped.
 */
@Command(
        name = "skip",
        description = {
            "Skips an input or timer on which the state machine hangs, throws or crashes, on all nodes. A service normally fails such a call automatically.",
            "Every stuck instance is restored from its latest snapshot and replays the log without the input. The input's caller gets an error, as do retries with its idempotency key, and its sequence passes to the next input. Stop the caller first if it would send the input again without a key.",
            "The group needs no leader, but every voter must answer. Nothing changes if a node that answers may have released a result for the input. Repeat the command if it is interrupted."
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
            return ExitCode.OK.code(); // the nodes tell each other
        }
        requireVoters(statuses);
        // Phase 1: every node promises to accept no outcome. The check first spares a hold that would be cancelled.
        List<String> objections = objections(nodes, SkipStep.CHECK_INPUT, input);
        if (objections.isEmpty()) {
            objections = objections(nodes, SkipStep.HOLD_INPUT, input);
        }
        if (!objections.isEmpty()) {
            objections(nodes, SkipStep.CANCEL_HOLD, input);
            throw CommandException.failed(
                    "nothing was skipped, because the input may have a result: " + String.join("; ", objections));
        }
        // Phase 2: the skip becomes final.
        boolean areUpgraded = statuses.stream().allMatch(Status::getSkipsWithKey);
        objections(nodes, areUpgraded ? SkipStep.SKIP_INPUT_WITH_KEY : SkipStep.SKIP_INPUT, input);
        print("skipped the input: " + describe(input) + "; the stuck instances are being restored");
        Set<String> absent = absent(statuses, member -> true);
        if (!absent.isEmpty()) {
            print("these members did not answer, and would stream a result if they can execute the input: nodes="
                    + absent + "; start them with their old jar, or with an empty data directory");
        }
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

    private static Set<String> absent(List<Status> statuses, Predicate<MemberStatus> counts) {
        Set<String> absent = statuses.stream()
                .flatMap(status -> status.getMembersList().stream())
                .filter(counts)
                .map(MemberStatus::getNode)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        statuses.forEach(status -> absent.remove(status.getNode()));
        return absent;
    }

    /** Any node's view of the voters counts, because a change of members may be in progress. */
    private static void requireVoters(List<Status> statuses) throws CommandException {
        Set<String> missing = absent(statuses, MemberStatus::getVotes);
        if (!missing.isEmpty()) {
            throw CommandException.unreachable(
                    "nothing was changed, because a voter that does not answer may have released a result: nodes="
                            + missing + "; start it, and repeat the command");
        }
    }

    /** Carries out a step on all nodes, and fails unless each has answered. */
    private List<String> objections(List<NodeAddress> nodes, SkipStep step, SkippedInput input) throws Exception {
        List<String> objections = new ArrayList<>();
        for (NodeAnswer<String> answer : ask(nodes, step, input)) {
            if (answer.value() == null) {
                String outcome = step == SkipStep.CHECK_INPUT
                        ? "nothing was changed, because a node cannot take part, or runs an older version of DSFM: "
                        : "the command is not complete, so repeat it: ";
                throw new CommandException(answer.exitCode(), outcome + answer.address() + ": " + answer.reason());
            }
            if (!answer.value().isEmpty()) {
                objections.add(answer.address().node() + ": " + answer.value());
            }
        }
        return objections;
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
