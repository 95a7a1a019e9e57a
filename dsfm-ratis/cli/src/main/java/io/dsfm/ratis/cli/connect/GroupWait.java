package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.proto.Status;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Polls all members for a command that waits for the group to reach some state, and shows why it is waiting.
 *
 * <p>Threading: the main thread.
 */
public final class GroupWait {

    /** Keeps a hung node from using up the whole deadline. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);
    /** Lets the last poll before the deadline get answers. */
    private static final Duration POLL_TIMEOUT_MIN = Duration.ofSeconds(1);

    private static final long PAUSE_MILLIS = 250;
    private static final long REPORT_NANOS = Duration.ofSeconds(3).toNanos();

    private final GroupOptions group;
    private final PrintWriter err;
    private List<NodeAddress> members = List.of();
    private long reportedNanos = System.nanoTime();

    /** Gives these commands a deadline that allows for a node's start. */
    public static final class LongDeadline implements IDefaultValueProvider {
        @Override
        public @Nullable String defaultValue(ArgSpec argument) {
            return argument instanceof OptionSpec option && option.longestName().equals("--deadline") ? "5m" : null;
        }
    }

    public GroupWait(GroupOptions group, PrintWriter err) {
        this.group = group;
        this.err = err;
    }

    /** Returns the status of every member, waiting until at least one answers. */
    public List<NodeAnswer<Status>> poll() throws ConfigException, CommandException, InterruptedException {
        while (true) {
            try {
                return pollOnce();
            } catch (CommandException e) {
                if (e.exitCode() == ExitCode.NOT_PERMITTED || !pause("no node can be reached")) {
                    throw e;
                }
            }
        }
    }

    /** Like {@link #poll}, but fails at once if no member answers. */
    public List<NodeAnswer<Status>> pollOnce() throws ConfigException, CommandException, InterruptedException {
        members = members.isEmpty() ? NodeRequests.members(group, timeout()) : members;
        List<NodeAnswer<Status>> answers = NodeRequests.statusOfAll(members, group, timeout(), NodeClient::glance);
        members = answers.stream().map(NodeAnswer::address).toList();
        NodeRequests.requireAnyAnswer(answers);
        return answers;
    }

    public <T> NodeAnswer<T> ask(NodeAddress node, NodeRequests.Request<T> request)
            throws ConfigException, CommandException {
        NodeAnswer<T> answer = NodeRequests.ask(node, group, timeout(), request);
        NodeRequests.requirePermitted(List.of(answer));
        return answer;
    }

    private Duration timeout() {
        Duration left = group.left().plus(POLL_TIMEOUT_MIN);
        return left.compareTo(POLL_TIMEOUT) < 0 ? left : POLL_TIMEOUT;
    }

    /** Pauses before the next poll, or returns false if the deadline has passed. */
    public boolean pause(String reason) throws InterruptedException {
        if (GroupLeader.isOver(group)) {
            return false;
        }
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            err.println("waiting: " + reason);
        }
        Thread.sleep(PAUSE_MILLIS);
        return true;
    }
}
