package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.connect.FoundedMap;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.TableView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Opens views of a running group, or of all shards, and closes them with their clients.
 *
 * <p>Threading: the main thread, plus one thread per shard while it opens.
 */
final class LiveViews implements AutoCloseable {
    private final List<GroupClient> clients = new CopyOnWriteArrayList<>();
    private final List<TableView> views = new CopyOnWriteArrayList<>();

    /** Opens every view before a row is printed, so that a dead shard leaves no partial output. */
    List<TableSet.Source> open(GroupOptions group) throws Exception {
        if (!group.coversAllShards()) {
            return List.of(new TableSet.Source("", view(group)));
        }
        List<GroupOptions> shards = group.shards();
        FoundedMap.verify(shards);
        List<TableSet.Source> sources =
                Shards.values(Shards.ask(shards, shard -> new TableSet.Source(shard.shardName(), view(shard))));
        long schemas = views.stream()
                .map(view -> view.description().getSchema())
                .distinct()
                .count();
        if (schemas > 1) {
            throw CommandException.failed(
                    "the shards run versions with different schemas; finish the deploy, or read one shard with --shard NAME");
        }
        return sources;
    }

    private TableView view(GroupOptions group) throws Exception {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        GroupClient client = GroupClient.connect(group.clientOptions(id, 1, group.deadline()));
        clients.add(client);
        try {
            TableView view = TableView.open(client);
            views.add(view);
            return view;
        } catch (RefusedException e) {
            throw new CommandException(exitCode(e), String.valueOf(e.getMessage()), e);
        }
    }

    static ExitCode exitCode(Throwable failure) {
        boolean isLate =
                failure instanceof RefusedException refused && refused.reason() == RefusedException.Reason.DEADLINE;
        return isLate ? ExitCode.UNREACHABLE : FailureReport.exitCode(failure);
    }

    @Override
    public void close() {
        views.forEach(TableView::close);
        clients.forEach(GroupClient::close);
    }
}
