package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.GroupWait;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dsfm dispute}: shows what the instances disagree on, and records the operator's decision. */
@Command(
        name = "dispute",
        defaultValueProvider = GroupWait.LongDeadline.class,
        description = {
            "Shows the output on which instances disagree, and continues a halted group from the state that you choose.",
            "Without --continue-from, it changes nothing, needs no leader, and exits with 5 if there is a dispute. A decision needs a majority of the voters."
        })
public final class DisputeCommand extends GroupCommand {

    private static final int RESULTS_SHOWN = 20;

    /** A count may still end a dispute that has not halted the group. One that lasts this long needs the operator. */
    private static final long OPEN_DISPUTE_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Option(
            names = "--continue-from",
            paramLabel = "NODE[/INSTANCE]",
            description = "Continue from this instance's state, and wait until the group serves again.")
    private @Nullable String chosen;

    @Option(
            names = "--accept-loss",
            description = "Accept that the choice revokes released results. Without it, such a choice only lists them.")
    private boolean acceptsLoss;

    @Option(names = "--json", description = "Print the dispute as JSON.")
    private boolean json;

    private final Set<String> warnedOf = new HashSet<>();
    private List<NodeAddress> nodes = List.of();

    @Override
    public Integer call() throws Exception {
        if (chosen == null ? acceptsLoss : json) {
            throw CommandException.usage(
                    chosen == null
                            ? "--accept-loss needs --continue-from"
                            : "--json cannot be combined with --continue-from");
        }
        GroupWait wait = new GroupWait(group, err());
        return (chosen == null ? show(wait) : decide(wait, chosen)).code();
    }

    /** With {@code --continue-from}, waits for nodes that accept connections but are slow to answer. */
    private DisputeSurvey survey(GroupWait wait) throws Exception {
        while (true) {
            try {
                return surveyOnce(wait);
            } catch (CommandException e) {
                if (chosen == null || !isSlow(e) || !wait.pause("no node has answered in time")) {
                    throw e;
                }
            }
        }
    }

    private static boolean isSlow(CommandException failure) {
        return FailureCode.of(failure.getCause()) == FailureCode.TIMED_OUT;
    }

    private DisputeSurvey surveyOnce(GroupWait wait) throws Exception {
        List<NodeAnswer<Status>> statuses = wait.pollOnce();
        GroupIds.requireOne(statuses);
        nodes = answering(statuses);
        return new DisputeSurvey(sequence -> {
            List<NodeAnswer<DisputeReport>> reports = new ArrayList<>();
            for (NodeAddress node : nodes) {
                reports.add(wait.ask(node, client -> client.dispute(sequence)));
            }
            NodeRequests.requireAnyAnswer(reports);
            nodes = answering(reports);
            return NodeAnswer.values(reports).toList();
        });
    }

    private <T> List<NodeAddress> answering(List<NodeAnswer<T>> answers) {
        for (NodeAnswer<T> answer : answers) {
            if (!answer.isOk() && warnedOf.add(answer.address().node())) {
                printError("no report from " + answer.address() + ": " + answer.reason());
            }
        }
        return answers.stream()
                .filter(NodeAnswer::isOk)
                .map(NodeAnswer::address)
                .toList();
    }

    private ExitCode show(GroupWait wait) throws Exception {
        DisputeSurvey survey = survey(wait);
        Dispute dispute = survey.dispute();
        String problem = survey.problem().replace(Wait.REMEDY, "");
        if (json) {
            print(DisputeText.json(problem, dispute));
        } else if (dispute == null) {
            print(problem.isEmpty() ? "no dispute" : "no outputs differ, but results are " + problem);
        } else {
            print(problem.isEmpty() ? "the group has not ruled on this dispute yet" : "results are " + problem);
            DisputeText.sides(dispute).forEach(this::print);
            DisputeText.results(dispute, "released since", RESULTS_SHOWN).forEach(this::print);
            DisputeText.commands(
                            dispute, spec.root().commandLine().getParseResult().originalArgs())
                    .forEach(this::print);
        }
        if (dispute != null) {
            return ExitCode.DIVERGENCE;
        }
        return problem.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private ExitCode decide(GroupWait wait, String name) throws Exception {
        boolean hasHalted = false;
        while (true) {
            DisputeSurvey survey = survey(wait);
            Dispute dispute = survey.dispute();
            Optional<DisputeReport> leader = survey.leader();
            if (dispute == null && leader.isPresent() && !hasHalted && survey.leadersReason() == WaitReason.UNDECIDED) {
                survey.requireOneTrusted(name);
                hasHalted = tryHaltForStates(wait, leader.get());
            }
            if (dispute == null && leader.isPresent() && !hasHalted && !survey.awaitsRuling()) {
                throw CommandException.failed("nothing was changed, because there is no dispute");
            }
            if (dispute != null && leader.isPresent() && !survey.problem().isEmpty()) {
                if (!survey.canContinueFrom(dispute.sideOf(name))) {
                    throw CommandException.failed(
                            "nothing was changed, because no node that computed this output has a snapshot and the log from before it;"
                                    + " keep the released output, or restore an earlier backup");
                }
                record(wait, NodeRequests.member(nodes, leader.get().getNode()), dispute, name);
                awaitService(wait, dispute.sequence());
                return ExitCode.OK;
            }
            String reason = leader.isPresent()
                    ? "the leader is counting the instances"
                    : "the group has no leader or caretaker, which takes a majority of the voters";
            if (!wait.pause(reason)) {
                throw CommandException.unreachable("nothing was changed, because " + reason);
            }
        }
    }

    /** Only a halt makes all instances take a digest that a choice can name. A leader of version 1.1 refuses it. */
    private boolean tryHaltForStates(GroupWait wait, DisputeReport leader) throws Exception {
        DecideRequest halt = DecideRequest.newBuilder()
                .setDecisionIndex(leader.getDecisionIndex())
                .setReleasedSequence(leader.getReleasedSequence())
                .setHaltForStates(true)
                .build();
        boolean hasHalted = wait.ask(NodeRequests.member(nodes, leader.getNode()), client -> client.decide(halt))
                .isOk();
        if (hasHalted) {
            print("halted the group, to choose a state without the missing voters");
        }
        return hasHalted;
    }

    private void record(GroupWait wait, NodeAddress leader, Dispute dispute, String name) throws Exception {
        Dispute.Side side = dispute.sideOf(name);
        long revoked = dispute.revokedBy(side);
        DisputeText.sides(dispute).forEach(this::print);
        if (revoked > 0) {
            DisputeText.results(dispute, "this choice revokes", Integer.MAX_VALUE)
                    .forEach(this::print);
            if (!acceptsLoss) {
                throw CommandException.usage(
                        "nothing was changed: clients may have acted on these results; save the list, and run this again with --accept-loss");
            }
        }
        NodeAnswer<Long> answer = wait.ask(leader, client -> client.decide(side.decision()));
        if (!answer.isOk()) {
            throw new CommandException(
                    answer.exitCode(), "the decision was not confirmed by " + leader + ": " + answer.reason());
        }
        print("continuing from " + name + ": index=" + answer.value() + ", revoked=" + revoked);
        if (revoked > 0) {
            print("consumers that have read a revoked result stop");
        }
        if (!side.isReleased()) {
            print("any cross-group calls wait for 'dsfm calls --continue'");
        }
    }

    private void awaitService(GroupWait wait, long settledSequence) throws Exception {
        boolean wasDisputed = false;
        long sinceNanos = System.nanoTime();
        while (true) {
            List<Status> statuses = NodeAnswer.values(wait.poll()).toList();
            if (statuses.stream()
                    .anyMatch(status -> status.getLeaderReady() && status.getReady() && status.getExecutedAll())) {
                print("the group serves again; remove or fix the faulty variant");
                return;
            }
            boolean mayBeHalted = statuses.stream()
                    .anyMatch(status -> status.getHalted()
                            || WaitReason.of(ReleasedTexts.waitReason(status)).mayNeedDecision());
            DisputeSurvey survey = mayBeHalted ? survey(wait) : null;
            if (survey != null && survey.isHaltedAfter(settledSequence)) {
                throw new CommandException(
                        ExitCode.DIVERGENCE,
                        "the decision is recorded, but the group has halted again; see 'dsfm dispute'");
            }
            boolean isDisputed = survey != null && survey.leadersReason().isDispute();
            if (survey == null || !isDisputed || !wasDisputed) {
                sinceNanos = System.nanoTime();
            } else if (System.nanoTime() - sinceNanos > OPEN_DISPUTE_NANOS) {
                throw new CommandException(
                        ExitCode.DIVERGENCE,
                        "the decision is recorded, but there is another dispute: results are " + survey.problem());
            }
            wasDisputed = isDisputed;
            String progress = statuses.stream()
                    .map(status -> status.getNode() + " at index " + status.getAppliedIndex() + " of "
                            + status.getCommitIndex() + ": " + status.getReadyReason())
                    .collect(Collectors.joining("; "));
            if (!wait.pause(progress)) {
                throw CommandException.unreachable(
                        "the decision is recorded, but the group does not serve yet: " + progress);
            }
        }
    }
}
