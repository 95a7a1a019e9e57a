package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.Welcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes for their version history. Each knows only what it has run itself, so this keeps asking the node that
 * last had the answer, and turns to all others if it does not.
 *
 * <p>Threading: one thread at a time.
 */
public final class GroupHistory implements GroupFormats.Source {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A node may be about to commit the entry in question, and waiting for it is cheaper than new connections. */
    private static final int RETRIES = 10;

    private static final long RETRY_MILLIS = 5;

    /** A node's answer. An older node, or one with another application, states only its version. */
    public record Answer(Welcome node, VersionHistory history, boolean isSupported) {

        public boolean isFromLeader() {
            return node.getLeader().getNode().equals(node.getNode());
        }
    }

    private final GroupOptions group;
    private final String application;
    private final Set<HostPort> addresses;
    private @Nullable HostPort preferred;
    private @Nullable NodeClient client;
    private long losses;

    public GroupHistory(GroupOptions group, String application) throws ConfigException {
        this.group = group;
        this.application = application;
        this.addresses = new LinkedHashSet<>(group.addresses());
    }

    @Override
    public List<Answer> ask(HistoryRequest request, Predicate<Answer> suffices) throws CommandException {
        try {
            Answer known = askPreferred(request);
            for (int left = RETRIES; known != null && left > 0; left--) {
                if (suffices.test(known)) {
                    return List.of(known);
                }
                Thread.sleep(RETRY_MILLIS);
                known = askPreferred(request);
            }
            return askAll(request, suffices);
        } catch (ConfigException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(ExitCode.UNREACHABLE, "interrupted while asking the group", e);
        }
    }

    @Override
    public long losses() {
        return losses;
    }

    private @Nullable Answer askPreferred(HistoryRequest request) throws ConfigException {
        try {
            if (client == null && preferred != null) {
                client = group.connector().connect(preferred, timeout());
            }
            boolean isUsable = client != null && GroupIds.mismatch(client.welcome(), group.groupId()) == null;
            return isUsable ? send(client, request).join() : null;
        } catch (GroupClientException | CompletionException e) {
            losses++;
            close();
            return null;
        }
    }

    private List<Answer> askAll(HistoryRequest request, Predicate<Answer> suffices)
            throws ConfigException, CommandException, InterruptedException {
        List<Answer> all = new CopyOnWriteArrayList<>();
        List<NodeAddress> nodes = addresses.stream().map(NodeAddress::unnamed).toList();
        List<NodeAnswer<Answer>> asked = NodeRequests.askUntilAnswered(
                nodes,
                group,
                timeout(),
                node -> send(node, request).thenApply(answer -> {
                    all.add(answer);
                    return suffices.test(answer) ? answer : null;
                }));
        List<Answer> answers = new ArrayList<>(all);
        if (answers.isEmpty()) {
            throw NodeRequests.noneReachable(asked);
        }
        answers.forEach(answer -> answer.node()
                .getMembersList()
                .forEach(member -> addresses.add(HostPort.parse(member.getClientAddress()))));
        NodeAnswer<Answer> first = asked.get(0);
        if (first.value() == null) {
            // The answers may have named further members.
            return addresses.size() > nodes.size() ? askAll(request, suffices) : answers;
        }
        if (!first.address().address().equals(preferred)) {
            close();
            preferred = first.address().address();
        }
        return List.of(first.value());
    }

    /** A hung node must not use up the whole deadline. */
    private Duration timeout() {
        return Collections.min(List.of(TIMEOUT, group.deadline().dividedBy(4).plusMillis(1)));
    }

    private CompletableFuture<Answer> send(NodeClient node, HistoryRequest request) {
        Welcome welcome = node.welcome();
        if (welcome.getSupportsHistory() && welcome.getApplication().equals(application)) {
            return node.history(request).thenApply(history -> new Answer(welcome, history, true));
        }
        VersionHistory.Builder history =
                VersionHistory.newBuilder().setActiveVersion(welcome.getSpecificationVersion());
        return CompletableFuture.completedFuture(new Answer(welcome, history.build(), false));
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        client = null;
        preferred = null;
    }
}
