package io.dsfm.ratis.cli;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.node.api.ApiPorts;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** {@code dsfm submit --file}: checks the file against the schema and the checkpoint, loads the rest, and reports. */
record FileLoad(DsfmCommand command, GroupOptions group, LoadOptions options, int window) {
    ExitCode run(String method, boolean json) throws Exception {
        Path file = options.file;
        Path state = options.state == null ? Path.of(file + ".load") : options.state;
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw command.usageError(
                    "'" + file + "' is not a readable file; a load cannot resume from a pipe or standard input");
        }
        try (LoadStore store = new LoadStore(state)) {
            return load(method, store, state, json);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, "cannot load " + file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "cannot keep the load's state in " + state + " (--state names another directory): " + e,
                    e);
        }
    }

    private ExitCode load(String method, LoadStore store, Path state, boolean json) throws Exception {
        var modified = Files.getLastModifiedTime(options.file);
        String content = checksum();
        GroupHistory.Answer node;
        try (var nodes = new GroupHistory(group, NodeRequests.application(group))) {
            node = nodes.ask(HistoryRequest.newBuilder().setSchemaOf(0).build(), GroupHistory.Answer::isFromLeader)
                    .get(0);
        }
        Status leader = GroupLeader.status(group);
        String groupId = leader.getGroupIdentity();
        var at = store.open(Map.of("file", content, "method", method, "options", options.reading(), "group", groupId));
        if (at.schema.length == 0 && node.history().getSchemasCount() > 0) {
            at.schema = node.history().getSchemas(0).getSchema().toByteArray();
            at.maxInputBytes = node.node().getMaxInputBytes();
            at.sequence = leader.getReleasedSequence();
        }
        RequestEncoder encoder = encoder(at.schema, method);
        long total = RowFile.check(encoder.method().getInputType(), options);
        long before = at.accepted + at.rejected;
        Path rejected;
        try (var in = EncodedText.strictReader(Files.newInputStream(options.file), options.encoding)) {
            RowFile rows = RowFile.of(in, encoder.method().getInputType(), options);
            rejected = state.resolve(rows instanceof CsvFile ? "rejected.csv" : "rejected.jsonl");
            if (before < total) {
                store.openRejections(rejected, at.rejectedBytes);
                group.restartDeadline();
                var session = new ClientOptions(
                        group.addresses(), group.group(), at.clientId, window, group.deadline(), group.tls(), groupId);
                new RowSender(rows, encoder, store, at, total, command::printError).run(group, session);
            } else if (total > 0) {
                command.printError("already loaded, so nothing was sent; to send every row again, delete " + state);
            }
        }
        if (!modified.equals(Files.getLastModifiedTime(options.file)) && !content.equals(checksum())) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "the file changed during the load; 'dsfm tail' shows what was executed: client=" + at.clientId);
        }
        String summary = json ? "{\"rows\":%s,\"accepted\":%s,\"rejected\":%s}" : "rows=%s, accepted=%s, rejected=%s";
        command.print(summary.formatted(total, at.accepted, at.rejected));
        if (at.rejected > 0) {
            command.printError("correct the rejected rows in " + rejected + ", and load that file");
        }
        return at.rejected > 0 ? ExitCode.ROWS_REJECTED : ExitCode.OK;
    }

    private String checksum() throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(options.file), new CRC32C())) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            return bytes + " bytes with CRC " + in.getChecksum().getValue();
        }
    }

    private static RequestEncoder encoder(byte[] schema, String name) {
        TextFormat format = ApiPorts.textFormat(schema)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the group runs no service, or a version of dsfm that sends no schema; use 'dsfm submit -'"));
        var commands = ApiPorts.commands(schema);
        var method = CsvCells.find(commands, name);
        if (method == null) {
            throw new IllegalArgumentException("'" + name + "' is not a command of the service, accepted: "
                    + commands.stream().map(each -> each.getName()).toList());
        }
        return new RequestEncoder(method, format);
    }
}
