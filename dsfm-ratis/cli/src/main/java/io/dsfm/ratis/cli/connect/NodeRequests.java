package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.support.thread.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Sends a request to several nodes in parallel. Each response is that node's own view, not the group's.
 *
 * <p>Threading: the main thread, plus one thread per node during a request.
 */
public final class NodeRequests {

    public static final Request<Welcome> WELCOME = client -> CompletableFuture.completedFuture(client.welcome());

    private static final int MAX_THREADS = 16;

    private NodeRequests() {}

    public interface Request<T> {
        CompletableFuture<T> send(NodeClient client);
    }

    public static <T> NodeAnswer<T> ask(NodeAddress node, GroupOptions group, Request<T> request)
            throws ConfigException {
        return ask(node, group, group.deadline(), request);
    }

    /** Sends the request to one node, with a timeout other than the command's deadline. */
    static <T> NodeAnswer<T> ask(NodeAddress node, GroupOptions group, Duration timeout, Request<T> request)
            throws ConfigException {
        return ask(node, group.connector(), group.groupId(), timeout, request);
    }

    /** Sends the request to all nodes, and returns their answers in the same order. */
    public static <T> List<NodeAnswer<T>> ask(List<NodeAddress> nodes, GroupOptions group, Request<T> request)
            throws ConfigException, InterruptedException {
        return ask(nodes, group, group.deadline(), request, false);
    }

    /** With {@code stopAtFirst}, returns only the first successful answer, as soon as there is one. */
    private static <T> List<NodeAnswer<T>> ask(
            List<NodeAddress> nodes, GroupOptions group, Duration deadline, Request<T> request, boolean stopAtFirst)
            throws ConfigException, InterruptedException {
        NodeConnector connector = group.connector();
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.min(nodes.size(), MAX_THREADS), Daemons.named("dsfm-request"));
        CompletionService<NodeAnswer<T>> arrivals = new ExecutorCompletionService<>(threads);
        try {
            List<Future<NodeAnswer<T>>> pending = nodes.stream()
                    .map(node -> arrivals.submit(() -> ask(node, connector, group.groupId(), deadline, request)))
                    .toList();
            for (int i = 0; stopAtFirst && i < nodes.size(); i++) {
                NodeAnswer<T> answer = arrivals.take().get();
                if (answer.value() != null) {
                    return List.of(answer);
                }
            }
            List<NodeAnswer<T>> answers = new ArrayList<>();
            for (Future<NodeAnswer<T>> answer : pending) {
                answers.add(answer.get());
            }
            return answers;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request to a node failed unexpectedly: nodes=" + nodes, e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private static <T> NodeAnswer<T> ask(
            NodeAddress node, NodeConnector connector, String groupId, Duration deadline, Request<T> request) {
        NodeAddress named = node;
        try (NodeClient client = connector.connect(node.address(), deadline)) {
            named = new NodeAddress(client.welcome().getNode(), node.address());
            String mismatch = GroupIds.mismatch(client.welcome(), groupId);
            return mismatch == null
                    ? new NodeAnswer<>(named, request.send(client).join(), "", ExitCode.OK)
                    : NodeAnswer.failed(named, new GroupIds.MismatchException(mismatch), ExitCode.FAILED);
        } catch (RefusedException e) {
            boolean isTokenRefused = e.reason() == RefusedException.Reason.NOT_PERMITTED;
            ExitCode code = isTokenRefused ? ExitCode.NOT_PERMITTED : ExitCode.UNREACHABLE;
            return NodeAnswer.failed(node, e, code);
        } catch (CompletionException e) {
            if (e.getCause() instanceof GroupClientException failure) {
                return NodeAnswer.failed(named, failure, FailureReport.exitCode(failure));
            }
            throw e;
        }
    }

    /**
     * Fetches the status of these nodes and of any other members they report, because the membership may have changed
     * since the configuration was written.
     */
    public static List<NodeAnswer<Status>> statusOfAll(
            List<NodeAddress> nodes, GroupOptions group, Duration timeout, Request<Status> request)
            throws ConfigException, InterruptedException {
        List<NodeAnswer<Status>> answers = new ArrayList<>(ask(nodes, group, timeout, request, false));
        Set<NodeAddress> asked = new HashSet<>(nodes);
        for (List<NodeAddress> more = missing(answers, asked); !more.isEmpty(); more = missing(answers, asked)) {
            asked.addAll(more);
            List<NodeAnswer<Status>> found = ask(more, group, timeout, request, false);
            for (int i = 0; i < more.size(); i++) {
                merge(answers, more.get(i).node(), found.get(i));
            }
        }
        return answers;
    }

    /** Returns the reported members that are new, or that may have moved from an address where they did not answer. */
    private static List<NodeAddress> missing(List<NodeAnswer<Status>> answers, Set<NodeAddress> asked) {
        return NodeAnswer.values(answers)
                .flatMap(status -> status.getMembersList().stream())
                .map(NodeAddress::of)
                .distinct()
                .filter(member -> !asked.contains(member))
                .filter(member -> answers.stream().noneMatch(answer -> covers(answer, member)))
                .toList();
    }

    /** Whether the member's address was already tried, or the member has answered at another. */
    private static boolean covers(NodeAnswer<Status> answer, NodeAddress member) {
        boolean isSameAddress = answer.address().address().equals(member.address());
        boolean isSameNode = answer.address().node().equals(member.node());
        return isSameAddress || (isSameNode && answer.exitCode() != ExitCode.UNREACHABLE);
    }

    /** Keeps one answer per member. */
    private static void merge(List<NodeAnswer<Status>> answers, String member, NodeAnswer<Status> answer) {
        int before =
                answers.stream().map(known -> known.address().node()).toList().indexOf(member);
        if (before < 0) {
            answers.add(answer);
        } else if (answer.value() != null && answer.address().node().equals(member)) {
            answers.set(before, answer);
        }
    }

    /** Returns the status of every node that the options name or that the group reports. */
    public static List<NodeAnswer<Status>> glanceAtAll(GroupOptions group)
            throws ConfigException, CommandException, InterruptedException {
        return statusOfAll(members(group, group.deadline()), group, group.deadline(), NodeClient::glance);
    }

    /** Returns the nodes that gave these answers, without those that the leader no longer lists as members. */
    public static List<NodeAddress> currentMembers(List<NodeAnswer<Status>> answers) {
        Set<String> listed = answers.stream()
                .filter(GroupLeader::isLeader)
                .flatMap(leader -> Objects.requireNonNull(leader.value()).getMembersList().stream())
                .map(MemberStatus::getNode)
                .collect(Collectors.toSet());
        return answers.stream()
                .filter(answer -> listed.isEmpty()
                        || listed.contains(answer.address().node())
                        || answer.exitCode() == ExitCode.FAILED) // so that the caller notices a second group
                .map(NodeAnswer::address)
                .toList();
    }

    /** Returns the group's members, even if the configuration is outdated. */
    public static List<NodeAddress> currentMembers(GroupOptions group)
            throws ConfigException, CommandException, InterruptedException {
        List<NodeAnswer<Status>> answers = glanceAtAll(group);
        if (areAllDenied(answers) || answers.stream().allMatch(answer -> answer.exitCode() == ExitCode.UNREACHABLE)) {
            throw noneReachable(answers);
        }
        return currentMembers(answers);
    }

    /**
     * Returns the members that this command has last seen, or else those in the configuration, or else those that the
     * first answering node lists. They may be outdated, and are therefore only where a search starts.
     */
    public static List<NodeAddress> members(GroupOptions group, Duration timeout)
            throws ConfigException, CommandException, InterruptedException {
        if (!group.knownMembers().isEmpty()) {
            return group.knownMembers();
        }
        if (group.config() != null) {
            return group.nodes();
        }
        List<NodeAnswer<Welcome>> welcomes = ask(group.nodes(), group, timeout, WELCOME, false);
        Welcome first = NodeAnswer.values(welcomes).findFirst().orElseThrow(() -> noneReachable(welcomes));
        List<NodeAddress> members = new ArrayList<>();
        for (Member member : first.getMembersList()) {
            members.add(new NodeAddress(member.getNode(), HostPort.parse(member.getClientAddress())));
        }
        for (NodeAnswer<Welcome> other : welcomes) {
            if (GroupIds.isForeign(other, first) && !members.contains(other.address())) {
                members.add(other.address()); // so that the caller notices the second group
            }
        }
        return members;
    }

    /** Finds a member. It asks the others only if that member does not answer where it is expected. */
    public static NodeAddress locate(GroupOptions group, String node)
            throws ConfigException, CommandException, InterruptedException {
        for (NodeAddress expected : members(group, group.deadline())) {
            if (expected.node().equals(node)) {
                NodeAnswer<Welcome> answer = ask(expected, group, WELCOME);
                if (answer.exitCode() != ExitCode.UNREACHABLE
                        && answer.address().equals(expected)) {
                    return expected;
                }
            }
        }
        return member(currentMembers(group), node);
    }

    /** Returns the member with this id, or fails with a usage error. */
    public static NodeAddress member(List<NodeAddress> members, String node) throws CommandException {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow(() ->
                        CommandException.usage("no such node: found '" + node + "'; accepted: one of " + members));
    }

    /** Returns only the first answer that has a value, or else all answers. */
    static <T> List<NodeAnswer<T>> askUntilAnswered(
            List<NodeAddress> nodes, GroupOptions group, Duration timeout, Request<T> request)
            throws ConfigException, InterruptedException {
        return ask(nodes, group, timeout, request, true);
    }

    /** Returns the application that the group runs, retrying until a node answers or the deadline passes. */
    public static String application(GroupOptions group) throws ConfigException, CommandException {
        try {
            List<NodeAnswer<Status>> before = List.of();
            while (true) {
                // Take the first answer, so that a hung node does not use up the whole deadline.
                List<NodeAnswer<Status>> answers =
                        askUntilAnswered(group.nodes(), group, group.left(), NodeClient::glance);
                Status first = answers.get(0).value();
                if (first != null) {
                    return first.getApplication();
                }
                if (areAllDenied(answers)) {
                    throw noneReachable(answers);
                }
                if (GroupLeader.isOver(group)) {
                    // The deadline may have cut the last attempt short, which would hide a reason such as an expired
                    // certificate.
                    throw noneReachable(before.isEmpty() ? answers : before);
                }
                before = answers;
                Thread.sleep(GroupLeader.PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(ExitCode.UNREACHABLE, "interrupted while asking the group", e);
        }
    }

    public static <T> void requireAnyAnswer(List<NodeAnswer<T>> answers) throws CommandException {
        if (answers.stream().noneMatch(NodeAnswer::isOk)) {
            throw noneReachable(answers);
        }
    }

    public static <T> void requirePermitted(List<NodeAnswer<T>> answers) throws CommandException {
        for (NodeAnswer<T> answer : answers) {
            if (answer.exitCode() == ExitCode.NOT_PERMITTED) {
                throw new CommandException(ExitCode.NOT_PERMITTED, answer.address() + ": " + answer.reason());
            }
        }
    }

    private static <T> boolean areAllDenied(List<NodeAnswer<T>> answers) {
        return answers.stream().allMatch(answer -> answer.exitCode() == ExitCode.NOT_PERMITTED);
    }

    /** The cause is a timeout, if any node has had one. */
    public static <T> CommandException noneReachable(List<NodeAnswer<T>> answers) {
        String reasons = answers.stream()
                .map(answer -> System.lineSeparator() + "  " + answer.address() + ": " + answer.reason())
                .collect(Collectors.joining());
        if (answers.stream().anyMatch(answer -> answer.exitCode() == ExitCode.NOT_PERMITTED)) {
            return new CommandException(ExitCode.NOT_PERMITTED, "no node accepts this client:" + reasons);
        }
        CommandException unreachable = CommandException.unreachable("no node can be reached:" + reasons);
        answers.stream()
                .map(NodeAnswer::failure)
                .filter(failure -> FailureCode.of(failure) == FailureCode.TIMED_OUT)
                .findFirst()
                .ifPresent(unreachable::initCause);
        return unreachable;
    }
}
