package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionTried;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes one group's version: the trial on each node, the checks, and the activation.
 *
 * <p>Threading: the main thread.
 */
final class VersionSwitch {

    private final SwitchCommand command;
    private final GroupOptions group;
    private int version;
    private long jar;

    VersionSwitch(SwitchCommand command, GroupOptions group) {
        this.command = command;
        this.group = group;
    }

    /** Tries and activates a version. {@code expectedJar} is null for whichever jar the nodes agree on. */
    void run(int target, @Nullable Long expectedJar, boolean isTrialOnly) throws Exception {
        prepare(target, expectedJar, isTrialOnly);
        print(isTrialOnly ? "dry run: the group can run version " + version + "; nothing was changed" : activate());
    }

    /** Runs the trial and the checks for an activation that comes later. */
    void check(int target, @Nullable Long expectedJar) throws Exception {
        prepare(target, expectedJar, true);
        print("the group can run version " + version);
    }

    private void prepare(int target, @Nullable Long expectedJar, boolean isTrialOnly) throws Exception {
        version = target;
        group.restartDeadline();
        Status leader = GroupLeader.status(group);
        List<NodeAddress> members = GroupLeader.members(leader);
        Set<String> reachable = NodeRequests.ask(members, group, NodeClient::glance).stream()
                .filter(answer -> answer.value() != null)
                .map(answer -> answer.address().node())
                .collect(Collectors.toSet());
        List<NodeAnswer<VersionTried>> tried = tryOut(members, leader.getNode(), reachable, !isTrialOnly);
        try {
            NodeRequests.requirePermitted(tried);
            if (!isTrialOnly
                    && reasons(tried, voters(leader), reachable, command.isDespiteDifferences)
                            .isEmpty()) {
                askStandbys(tried, true); // one may have failed or expired while the other nodes were tried
            }
            ExpectedPause pause = ExpectedPause.of(tried, version);
            if (isTrialOnly
                    && NodeAnswer.values(tried).map(VersionTried::getProblem).allMatch(String::isEmpty)) {
                pause.describe().ifPresent(this::print);
            }
            reportChanges(tried);
            requireReady(tried, voters(leader), reachable);
            requireOneJar(tried, expectedJar);
            print(compared(tried));
            if (!isTrialOnly && pause.isConversion()) {
                pause.describe().ifPresent(this::print);
            }
            Optional<String> excess = command.maxPause == null ? Optional.empty() : pause.excessOver(command.maxPause);
            if (excess.isPresent()) {
                throw CommandException.failed("nothing was changed, because " + excess.get());
            }
        } catch (CommandException e) {
            if (!isTrialOnly) {
                askStandbys(tried, false);
            }
            throw e;
        }
    }

    private void print(String text) {
        command.print(group, text);
    }

    private void requireOneJar(List<NodeAnswer<VersionTried>> tried, @Nullable Long expected) throws CommandException {
        List<Long> jars = Stream.concat(
                        Stream.ofNullable(expected), NodeAnswer.values(tried).map(VersionTried::getJar))
                .distinct()
                .toList();
        if (jars.size() > 1) {
            throw CommandException.failed(
                    "this command changed nothing, because a node has another jar for version " + version
                            + ": it missed a deploy, or another deploy is running. Run 'dsfm deploy' again, or with --abandon");
        }
        jar = jars.get(0);
    }

    /** Prints the warnings, and refuses breaking changes. Going back is never refused, since it is the way out. */
    private void reportChanges(List<NodeAnswer<VersionTried>> tried) throws CommandException {
        Set<String> breaking = new LinkedHashSet<>();
        Set<String> warnings = new LinkedHashSet<>();
        NodeAnswer.values(tried).forEach(result -> {
            boolean isAllowed = command.allowsBreakingChanges || version < result.getPresentVersion();
            (isAllowed ? warnings : breaking).addAll(result.getBreakingChangesList());
            warnings.addAll(result.getWarningsList());
        });
        warnings.forEach(warning -> command.printError(group, "warning: " + warning));
        if (!breaking.isEmpty()) {
            String indent = System.lineSeparator() + "  ";
            throw CommandException.failed(
                    "nothing was changed, because version " + version + " would break clients or consumers:" + indent
                            + String.join(indent, breaking) + System.lineSeparator()
                            + "Undo these changes, or add --allow-breaking-changes if nothing depends on them.");
        }
    }

    /**
     * Tries the version on one node at a time, the leader last, because a node that is short of memory may crash. Stops
     * as soon as a previously reachable node fails to answer or to make progress.
     */
    private List<NodeAnswer<VersionTried>> tryOut(
            List<NodeAddress> members, String leader, Set<String> reachable, boolean keepStandby) throws Exception {
        List<NodeAddress> order = new ArrayList<>(members);
        order.sort(Comparator.comparing(member -> member.node().equals(leader)));
        List<NodeAnswer<VersionTried>> tried = new ArrayList<>();
        for (NodeAddress member : order) {
            NodeAnswer<VersionTried> answer = tryOut(member, keepStandby);
            tried.add(answer);
            boolean hasStoppedAnswering = answer.value() == null && reachable.contains(member.node());
            boolean isStalled = group.progress().stalledActivity(member.node()) != null;
            if (hasStoppedAnswering || isStalled) {
                break;
            }
        }
        return tried;
    }

    private NodeAnswer<VersionTried> tryOut(NodeAddress member, boolean keepStandby) throws ConfigException {
        NodeAnswer<VersionTried> answer = NodeRequests.ask(
                member, group, client -> group.progress().follow(client).tryVersion(version, keepStandby));
        String step = group.progress().stalledActivity(member.node());
        if (answer.value() != null || step == null) {
            return answer;
        }
        String problem = "no progress while " + step + "; fix the code if it hangs, or raise --deadline";
        return new NodeAnswer<>(
                answer.address(), VersionTried.newBuilder().setProblem(problem).build(), "", ExitCode.OK);
    }

    /** Renews or drops the standbys that the trial has left, and replaces those nodes' answers. */
    private void askStandbys(List<NodeAnswer<VersionTried>> tried, boolean keep) throws ConfigException {
        for (int i = 0; i < tried.size(); i++) {
            VersionTried result = tried.get(i).value();
            if (result != null && result.getMethod() == SwitchMethod.SWITCH_METHOD_STANDBY) {
                tried.set(i, tryOut(tried.get(i).address(), keep));
            }
        }
    }

    private static Set<String> voters(Status leader) {
        return leader.getMembersList().stream()
                .filter(MemberStatus::getVotes)
                .map(MemberStatus::getNode)
                .collect(Collectors.toSet());
    }

    /** Sends the request to the current leader, retrying across leader changes. Activation is idempotent. */
    private String activate() throws Exception {
        while (true) {
            NodeAnswer<Status> leader = GroupLeader.await(group);
            if (Objects.requireNonNull(leader.value()).getSpecificationVersion() == version) {
                requireOneJar(List.of(tryOut(leader.address(), false)), jar);
                return "the group runs version " + version;
            }
            NodeAnswer<Activated> answer = NodeRequests.ask(
                    leader.address(),
                    group,
                    client -> group.progress().follow(client).activate(version, jar));
            Activated done = answer.value();
            if (done != null && !done.getProblem().isEmpty()) {
                throw CommandException.failed("the group stays on version " + done.getVersion()
                        + ", because its state has changed since the trial: " + done.getProblem());
            }
            if (done != null) {
                return describe(done);
            }
            boolean isRefused = answer.exitCode() == ExitCode.FAILED || answer.exitCode() == ExitCode.NOT_PERMITTED;
            if (isRefused && !GroupLeader.isTransient(answer)) {
                throw new CommandException(answer.exitCode(), "nothing was changed: " + answer.reason());
            }
            if (GroupLeader.isOver(group)) {
                throw new CommandException(
                        answer.exitCode(),
                        "the group may or may not have switched versions; check 'dsfm status': " + answer.reason());
            }
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
        }
    }

    private static String describe(Activated done) {
        String switched = String.format(
                Locale.ROOT,
                "the group runs version %d instead of %d from index %d on; %s",
                done.getVersion(),
                done.getFromVersion(),
                done.getIndex(),
                done.getConversionNanos() == 0
                        ? "no conversion was needed"
                        : "converting the state delayed results by " + ExpectedPause.millis(done.getConversionNanos()));
        if (done.getFirstSequence() == 0) { // the leader runs an earlier version of DSFM
            return switched;
        }
        return switched + System.lineSeparator() + "version " + done.getVersion() + " starts at sequence "
                + done.getFirstSequence() + "; if it has a bug, use 'dsfm impact --from " + done.getFirstSequence()
                + "'";
    }

    /** Summarizes how many inputs the shadows compared, so that the operator can judge a finding of no differences. */
    static String compared(List<NodeAnswer<VersionTried>> tried) {
        List<String> counts = new ArrayList<>();
        for (NodeAnswer<VersionTried> answer : tried) {
            VersionTried result = answer.value();
            if (result != null) {
                counts.add(answer.address().node() + "=" + result.getCompared()
                        + (result.getLeftOut() == 0 ? "" : " (" + result.getLeftOut() + " skipped)"));
            }
        }
        Collections.sort(counts);
        return "inputs compared by shadows: " + String.join(", ", counts);
    }

    private void requireReady(List<NodeAnswer<VersionTried>> tried, Set<String> voters, Set<String> reachable)
            throws CommandException {
        if (reachable.isEmpty()) {
            throw NodeRequests.noneReachable(tried);
        }
        List<String> reasons = reasons(tried, voters, reachable, command.isDespiteDifferences);
        if (!reasons.isEmpty()) {
            throw CommandException.failed(
                    "nothing was changed, because not every node can switch to version " + version + ":"
                            + System.lineSeparator() + "  "
                            + String.join(System.lineSeparator() + "  ", reasons));
        }
    }

    /**
     * Returns the reasons against switching; empty if it is safe.
     *
     * @param reachable the nodes that answered a status request; if one of them then times out, it might have refused
     */
    static List<String> reasons(
            List<NodeAnswer<VersionTried>> tried,
            Set<String> voters,
            Set<String> reachable,
            boolean isDespiteDifferences) {
        List<String> reasons = new ArrayList<>();
        int ready = 0;
        for (NodeAnswer<VersionTried> answer : tried) {
            VersionTried result = answer.value();
            if (result == null) {
                if (reachable.contains(answer.address().node())) {
                    reasons.add(answer.address()
                            + ": stopped answering while it tried the version. It may need a longer --deadline, be short of"
                            + " memory, or run an older version of DSFM: "
                            + answer.reason());
                } else if (answer.exitCode() != ExitCode.UNREACHABLE) {
                    reasons.add(answer.address() + ": " + answer.reason());
                }
            } else if (!result.getProblem().isEmpty()) {
                reasons.add(answer.address() + ": " + result.getProblem());
            } else if (result.getUnintended() > 0 && !isDespiteDifferences) {
                reasons.add(answer.address() + ": " + result.getUnintended() + " of " + result.getCompared()
                        + " inputs have unintended differences; 'dsfm differences' shows them, and"
                        + " --despite-differences switches anyway");
            } else if (!result.getTrouble().isEmpty() && !isDespiteDifferences) {
                reasons.add(answer.address() + ": the comparison is inconclusive, " + result.getTrouble()
                        + "; --despite-differences switches anyway");
            } else if (voters.contains(answer.address().node())) {
                ready++;
            }
        }
        if (reasons.isEmpty() && ready <= voters.size() / 2) {
            reasons.add("a majority of the nodes cannot be reached: ready=" + ready + ", nodes=" + voters.size());
        }
        return reasons;
    }
}
