package io.dsfm.ratis.cli.load;

import static io.dsfm.ratis.loader.RowFile.require;

import com.google.protobuf.Descriptors.Descriptor;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.FoundedMap;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.loader.InputFile;
import io.dsfm.ratis.loader.RequestEncoder;
import io.dsfm.ratis.loader.RowFile;
import io.dsfm.ratis.loader.ShardRejections;
import io.dsfm.ratis.loader.ShardRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Loads a file into all shards, as one ordinary load per shard. Each has its own session, checkpoint and {@linkplain ShardRows
 * rows}, and they run in parallel.
 *
 * <p>The checkpoint of the whole load is where that of a load into one group would be, so neither can be taken for the other. It
 * holds what decides a row's owner: the map and the schema. It is marked as in flight before any shard's load starts, and gets
 * its count of rejected rows only once those are merged.
 *
 * <p>Threading: the main thread, plus one thread per shard.
 */
final class ShardedLoad {
    private static final String OWNERS = "owners";
    private static final String PART_REJECTIONS = "rejected.part";

    /** One shard's load. */
    private record Part(LoadStore at, String groupId) {}

    private final FileLoad source;
    private final InputFile input;
    private final GroupCommand command;
    private final Path state;
    private final int window;
    private final List<GroupOptions> shards;

    ShardedLoad(FileLoad source, InputFile input, GroupCommand command, int window) throws Exception {
        this.source = source;
        this.input = input;
        this.command = command;
        this.state = input.stateDirectory();
        this.window = window;
        this.shards = command.group.shards();
    }

    /** Loads what is left, and returns the whole load's checkpoint. {@code identity} lacks only the group. */
    LoadStore run(Map<String, String> identity, String method) throws Exception {
        FoundedMap map = FoundedMap.verify(shards);
        LoadStore whole = LoadStore.open(state, FileLoad.withGroup(identity, "shards " + map.identity()));
        List<Part> parts = Shards.values(Shards.ask(shards, shard -> open(shard, whole)));
        if (whole.schema.length == 0) {
            whole.schema = parts.get(0).at.schema;
            require(
                    parts.stream().allMatch(part -> Arrays.equals(part.at.schema, whole.schema)),
                    "the shards run versions with different schemas; finish the deploy first");
        }
        RequestEncoder encoder = RequestEncoder.of(whole.schema, method);
        Descriptor type = encoder.method().getInputType();
        map.requireKey(encoder.method().getName());
        Path ownersFile = state.resolve(OWNERS);
        try (RowFile rows = input.rows(type, command::printError)) {
            whole.total = rows.total();
            whole.rejections = FileLoad.rejections(state, rows);
            boolean isMerged = !whole.inFlight && whole.rows() == whole.total;
            if (isMerged && parts.stream().mapToLong(part -> part.at.rows()).sum() == whole.total) {
                source.reportAlreadyLoaded(whole, command);
            } else {
                var owners = ShardRows.Owners.write(ownersFile, rows, encoder, shards.size(), map::ownerOf);
                // A malformed row belongs to the first shard, so an older version may have assigned the rows
                // differently.
                whole.requireSameMalformedRows(rows, owners.hasMalformedRows());
                load(whole, parts, owners, encoder);
            }
        } finally {
            Files.deleteIfExists(ownersFile);
        }
        return whole;
    }

    /** A part names the whole load by its client id, so that it cannot continue under another schema or map. */
    private Part open(GroupOptions shard, LoadStore whole) throws Exception {
        shard.restartDeadline();
        String application = NodeRequests.application(shard);
        String groupId = FileLoad.awaitGroupId(shard);
        Map<String, String> identity = FileLoad.withGroup(whole.identity, groupId);
        identity.put("load id", Long.toString(whole.clientId));
        Path directory = state.resolve("shard-" + shard.shardName());
        try {
            LoadStore at = LoadStore.open(Files.createDirectories(directory), identity);
            at.rejections = directory.resolve(PART_REJECTIONS);
            if (at.schema.length == 0) {
                FileLoad.begin(at, shard, application);
            }
            return new Part(at, groupId);
        } catch (IllegalArgumentException | IOException e) {
            throw source.failure(e);
        }
    }

    private void load(LoadStore whole, List<Part> parts, ShardRows.Owners owners, RequestEncoder encoder)
            throws Exception {
        whole.inFlight = true;
        whole.rejected = 0;
        whole.rejectedBytes = 0;
        whole.save(); // also fsyncs the parts' directory entries
        var answers = Shards.ask(shards, shard -> {
            int number = shards.indexOf(shard);
            return send(shard, parts.get(number), owners, number, encoder);
        });
        List<LoadStore> stores = parts.stream().map(Part::at).toList();
        whole.accepted = stores.stream().mapToLong(at -> at.accepted).sum();
        whole.inFlight = stores.stream().anyMatch(at -> at.inFlight);
        try {
            Shards.requireAll(answers);
        } catch (CommandException e) {
            whole.save();
            long recorded = stores.stream().mapToLong(LoadStore::rows).sum();
            String summary = "%nthe load is incomplete: rows=%d, recorded=%d".formatted(whole.total, recorded);
            throw new CommandException(e.exitCode(), e.getMessage() + summary, e);
        }
        List<Path> rejections = stores.stream()
                .filter(at -> at.rejected > 0)
                .map(at -> at.rejections)
                .toList();
        whole.rejectedBytes = ShardRejections.merge(rejections, whole.rejections);
        whole.rejected = stores.stream().mapToLong(at -> at.rejected).sum();
        whole.inFlight = false;
        whole.save();
    }

    private LoadStore send(GroupOptions shard, Part part, ShardRows.Owners owners, int number, RequestEncoder encoder)
            throws Exception {
        LoadStore at = part.at;
        at.total = owners.totals().get(number);
        if (at.rows() == at.total) {
            return at;
        }
        try (RowFile all = input.rows(encoder.method().getInputType(), repeatedNotice -> {});
                RowFile own = new ShardRows(all, owners, number)) {
            new RowSender(own, encoder, at, text -> command.printError(shard, text)).run(shard, part.groupId, window);
        } catch (IllegalArgumentException | IOException e) {
            throw source.failure(e);
        }
        return at;
    }
}
