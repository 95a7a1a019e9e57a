package io.dsfm.ratis.cli.load;

import static io.dsfm.ratis.loader.RowFile.require;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupHistory;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.loader.CsvFile;
import io.dsfm.ratis.loader.InputFile;
import io.dsfm.ratis.loader.RequestEncoder;
import io.dsfm.ratis.loader.RowFile;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.Status;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** {@code dsfm submit --file}: checks the file against the schema and the checkpoint, loads the rest, and reports. */
public final class FileLoad {
    private final InputFile input;
    private final Path file;
    private final Path state;

    public FileLoad(InputFile input) {
        this.input = input;
        this.file = input.path();
        this.state = input.stateDirectory();
    }

    public ExitCode run(GroupCommand command, String method, int window, boolean json) throws Exception {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw command.usageError("'" + file + "' is not a readable file; a load cannot resume from a pipe");
        }
        try (var lock = new FileOutputStream(Files.createDirectories(state) + "/lock")) {
            require(lock.getChannel().tryLock() != null, "another process is loading it: state=" + state);
            DurableFile.force(state.resolve(".."));
            LoadStore at = load(command, method, window);
            String text = json ? "{\"rows\":%s,\"accepted\":%s,\"rejected\":%s}" : "rows=%s, accepted=%s, rejected=%s";
            command.print(text.formatted(at.total, at.accepted, at.rejected));
            if (at.rejected > 0) {
                command.printError("correct the rejected rows in " + at.rejections + ", and load that file");
            }
            return at.rejected > 0 ? ExitCode.ROWS_REJECTED : ExitCode.OK;
        } catch (IllegalArgumentException | IOException e) {
            throw failure(e);
        }
    }

    /** Explains a refusal of the file or the checkpoint, or an {@link IOException}. */
    CommandException failure(Exception e) {
        if (e instanceof IOException) {
            String advice = "; --state names another directory, but an empty one starts from the first row";
            return CommandException.failed("cannot keep the progress in " + state + ": " + e + advice, e);
        }
        return CommandException.usage("cannot load " + file + ": " + e.getMessage(), e);
    }

    private LoadStore load(GroupCommand command, String method, int window) throws Exception {
        String content = input.checksum();
        Map<String, String> identity = Map.of("file", content, "method", method, "options", input.options());
        boolean isSharded = command.group.coversAllShards();
        LoadStore at = isSharded
                ? new ShardedLoad(this, input, command, window).run(identity, method)
                : loadGroup(command, identity, method, window);
        if (!content.equals(input.checksum())) {
            String client =
                    isSharded ? "each shard's checkpoint in " + state + " has its clientId" : "client=" + at.clientId;
            throw CommandException.failed(
                    "the file changed during the load; 'dsfm tail' shows what was executed: " + client);
        }
        return at;
    }

    private LoadStore loadGroup(GroupCommand command, Map<String, String> identity, String method, int window)
            throws Exception {
        GroupOptions group = command.group;
        String application = NodeRequests.application(group); // waits for nodes that are starting
        String groupId = awaitGroupId(group);
        var at = LoadStore.open(state, withGroup(identity, groupId));
        if (at.schema.length == 0) {
            begin(at, group, application);
        }
        RequestEncoder encoder = RequestEncoder.of(at.schema, method);
        try (RowFile rows = input.rows(encoder.method().getInputType(), command::printError)) {
            at.total = rows.total();
            at.requireSameReading(at.format > 1 || at.rows() == 0 || rows.hasUsualDialect());
            at.rejections = rejections(state, rows);
            if (at.rows() < at.total) {
                new RowSender(rows, encoder, at, command::printError).run(group, groupId, window);
            } else {
                reportAlreadyLoaded(at, command);
            }
        }
        return at;
    }

    static Map<String, String> withGroup(Map<String, String> identity, String group) {
        Map<String, String> all = new HashMap<>(identity);
        all.put("group", group);
        return all;
    }

    static Path rejections(Path state, RowFile rows) {
        return state.resolve(rows instanceof CsvFile ? "rejected.csv" : "rejected.jsonl");
    }

    void reportAlreadyLoaded(LoadStore at, GroupCommand command) {
        if (at.total > 0) {
            command.printError("already loaded, so nothing was sent; to send every row again, delete " + state);
        }
    }

    static String awaitGroupId(GroupOptions group) throws Exception {
        String groupId = GroupLeader.status(group).getGroupIdentity();
        while (groupId.isEmpty()) {
            require(!GroupLeader.isOver(group), "the group has no id yet; try again when it is ready");
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
            groupId = GroupLeader.status(group).getGroupIdentity();
        }
        return groupId;
    }

    /** Records what a new load keeps until its end: the active schema, the size limit, and where its results start. */
    static void begin(LoadStore at, GroupOptions group, String application) throws Exception {
        // Until it is ready, the leader may be replaying the log with an earlier version.
        Status leader = GroupLeader.awaitReady(group);
        try (var nodes = new GroupHistory(group, application)) {
            var active = HistoryRequest.newBuilder().setSchemaOf(0).build();
            var node = nodes.ask(active, GroupHistory.Answer::isFromLeader).get(0);
            var schemas = node.history().getSchemasList();
            if (!schemas.isEmpty()) {
                at.schema = schemas.get(0).getSchema().toByteArray();
            }
            at.maxInputBytes = node.node().getMaxInputBytes();
            at.sequence = leader.getReleasedSequence();
        }
    }
}
