package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.LoggedInput;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the requests of ascending results in the nodes' logs. It stays with a node until that node lacks an entry.
 *
 * <p>Threading: one thread.
 */
public final class LoggedRequests implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** In place of an index: only checks that a node answers and permits the request. */
    private static final long PROBE = 0;

    private static final long RETRY_MILLIS = 50;

    private final GroupOptions group;
    /** The current node comes first. */
    private final Set<HostPort> nodes;

    private final Map<Id, LoggedInput> page = new HashMap<>();
    private long throughIndex;
    private @Nullable NodeClient client;
    private String failure = "the entry is not committed there";

    private record Id(long index, long clientId, long number) {}

    /** Asks a node at once, so that a missing right shows before the first result. */
    public LoggedRequests(GroupOptions group) throws ConfigException, CommandException, InterruptedException {
        this.group = group;
        nodes = new LinkedHashSet<>(group.addresses());
        fetch(PROBE, group.groupId(), "");
    }

    /** Returns the request, or the default instance if no reachable node still has its entry. */
    public LoggedInput of(StreamResult result, String groupId)
            throws ConfigException, CommandException, InterruptedException {
        if (result.index() > throughIndex) {
            fetch(result.index(), groupId, "resume with --from " + result.sequence() + ", ");
        }
        Id id = new Id(result.index(), result.clientId(), result.number());
        return page.getOrDefault(id, LoggedInput.getDefaultInstance());
    }

    /** Replaces the page with the one that starts at an index. It stays empty if the nodes have compacted that entry. */
    private void fetch(long index, String groupId, String hint)
            throws ConfigException, CommandException, InterruptedException {
        page.clear();
        long startIndex = Long.MAX_VALUE;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < group.deadline().toNanos()) {
            for (int asked = 0; asked < nodes.size(); asked++) {
                HostPort node = nodes.iterator().next();
                LoggedInputs answer = ask(node, index == PROBE ? Long.MAX_VALUE : index, groupId);
                if (answer != null && answer.getThroughIndex() >= index) {
                    for (LoggedInput input : answer.getInputsList()) {
                        page.put(new Id(input.getIndex(), input.getClientId(), input.getRequestNumber()), input);
                    }
                    throughIndex = answer.getThroughIndex();
                    return;
                } else if (answer != null && answer.getStartIndex() > index) {
                    startIndex = Math.min(startIndex, answer.getStartIndex());
                }
                turnFrom(node);
            }
            if (startIndex != Long.MAX_VALUE) {
                // No node has the entries before that, so they are not asked for again.
                throughIndex = startIndex - 1;
                return;
            }
            Thread.sleep(RETRY_MILLIS);
        }
        throw CommandException.unreachable("no node sends requests: " + hint + "last failure: " + failure);
    }

    /** Moves the current node to the end of the line. */
    private void turnFrom(HostPort node) {
        close();
        nodes.remove(node);
        nodes.add(node);
    }

    private @Nullable LoggedInputs ask(HostPort node, long index, String groupId) throws ConfigException {
        try {
            client = client == null ? group.connector().connect(node, TIMEOUT) : client;
            String problem = GroupIds.mismatch(client.welcome(), groupId);
            client.welcome().getMembersList().forEach(member -> nodes.add(HostPort.parse(member.getClientAddress())));
            if (problem == null && client.welcome().getSupportsInputs()) {
                return client.inputs(index).join();
            }
            failure = node + " " + (problem == null ? "runs a DSFM version without --requests; upgrade it" : problem);
        } catch (GroupClientException | CompletionException e) {
            if (e.getCause() instanceof NotPermittedException denied) {
                close();
                throw denied;
            }
            failure = String.valueOf((e instanceof CompletionException ? e.getCause() : e).getMessage());
        }
        return null;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
