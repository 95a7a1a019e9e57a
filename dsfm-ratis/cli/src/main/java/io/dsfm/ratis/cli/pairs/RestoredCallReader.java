package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.RestoredCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the calls that a group's restore has found in its backup. Only the nodes on which the restore ran have them, so it asks one
 * node after another. Their files are identical.
 *
 * <p>Threading: one thread.
 */
final class RestoredCallReader implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Side side;
    private final Set<HostPort> known;

    /** The current node comes first. */
    private final Deque<HostPort> remaining;

    private @Nullable NodeClient client;
    private long offset;

    RestoredCallReader(Side side) throws ConfigException {
        this.side = side;
        known = new LinkedHashSet<>(side.group().addresses());
        remaining = new ArrayDeque<>(known);
    }

    /** Returns the next calls, or none at the end. Fails if only a node that has answered with an error may have more. */
    List<RestoredCall> nextPage() throws ConfigException, CommandException {
        Throwable failure = null;
        while (!remaining.isEmpty()) {
            try {
                LoggedInputs page = client().restoredCalls(offset).join();
                if (page.getNextRestoredOffset() > 0) {
                    offset = page.getNextRestoredOffset();
                    return page.getRestoredCallsList();
                }
            } catch (CompletionException e) {
                failure = e.getCause();
            } catch (GroupClientException e) {
                // The node is down. A majority was restored, and a majority runs, so another node has the file.
            }
            close();
            remaining.remove();
        }
        if (failure != null) {
            throw CommandException.failed(
                    "the restored calls of " + side.name() + " cannot be read: " + failure.getMessage(), failure);
        }
        return List.of();
    }

    private NodeClient client() throws ConfigException {
        if (client == null) {
            client = side.group().connector().connect(remaining.element(), TIMEOUT);
            for (var member : client.welcome().getMembersList()) {
                HostPort address = HostPort.parse(member.getClientAddress());
                if (known.add(address)) {
                    remaining.add(address);
                }
            }
        }
        return client;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
