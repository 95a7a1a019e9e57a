package io.dsfm.maelstrom.harness;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.harness.fault.NodeDisk;
import io.dsfm.ratis.harness.report.ReportFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The output of a run: {@code options.json}, {@code history.jsonl}, {@code result.json} and a log per node. The nodes'
 * data is kept only if the run failed.
 */
final class RunDirectory {

    private static final int MAX_ATTEMPTS = 1000;

    private RunDirectory() {}

    /** Creates a new directory in the store, named after the workload and seed. */
    static Path create(RunOptions options, String repeatCommand) throws IOException {
        Path parent = options.store().resolve(options.workload());
        Files.createDirectories(parent);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Path directory = parent.resolve("seed-" + options.seed() + (attempt == 0 ? "" : "-" + attempt));
            try {
                Files.createDirectory(directory);
            } catch (FileAlreadyExistsException e) {
                continue;
            }
            ObjectNode node = Message.JSON
                    .createObjectNode()
                    .put("summary", options.summary())
                    .put("seed", options.seed())
                    .put("binary", options.binary().toAbsolutePath().toString())
                    .put("repeat", repeatCommand);
            Files.writeString(directory.resolve("options.json"), ReportFiles.json(node));
            return directory;
        }
        throw new IOException("too many runs with this seed; delete old run directories: directory=" + parent
                + ", seed=" + options.seed());
    }

    /** Writes the result, and deletes the nodes' data if the run passed. */
    static void finish(RunResult result) throws IOException {
        ObjectNode node = Message.JSON
                .createObjectNode()
                .put("outcome", result.outcome().label())
                .put("verdict", result.verdict())
                .put("explanation", result.explanation())
                .put("operations", result.operations());
        ObjectNode okCounts = node.putObject("ok");
        result.okCounts().forEach(okCounts::put);
        ObjectNode faults = node.putObject("faults");
        result.faults().forEach((kind, count) -> faults.put(kind.label(), count));
        node.put("killed", result.killed())
                .put("longestOutageMillis", result.outage().length().toMillis())
                .put("longestOutageAfter", result.outage().after());
        node.putObject("elections")
                .put("won", result.elections().won())
                .put("leaderChanges", result.elections().leaderChanges())
                .put("failovers", result.elections().failovers());
        node.set("variantFaults", Message.JSON.valueToTree(result.variantFaults()));
        node.set("messages", Message.JSON.valueToTree(result.messages()));
        Files.writeString(result.directory().resolve("result.json"), ReportFiles.json(node));
        if (result.isExpectedAndAvailable()) {
            Path data = result.directory().resolve("data");
            NodeDisk.clear(data);
            Files.delete(data);
        }
    }
}
