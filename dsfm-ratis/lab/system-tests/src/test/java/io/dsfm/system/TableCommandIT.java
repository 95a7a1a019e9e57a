package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm table} on the sample ledger, which runs in a process of its own. */
@Timeout(600)
final class TableCommandIT {
    /** More than one page. */
    private static final int ROWS = 2_100;

    private final String address = "127.0.0.1:" + Workspace.freePort();
    private final String online = " --deadline 2m --nodes " + address;
    private Workspace workspace;

    @Test
    void aRunningGroupABackupAndADirectoryShowTheSameRows(@TempDir Path directory) throws Exception {
        workspace = new Workspace(directory);
        Installation.linkInto(directory);
        Path jar = new LedgerJars(directory.resolve("build")).first();
        workspace.write("n1.yaml", """
                group: ledger
                node: n1
                data-directory: data
                application: ledger
                variants: [{variant: heap, jar: '%s', process: {}}]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(jar, Workspace.freePort(), address));

        String dump;
        String timers;
        try (Program node = dsfm("node --no-warm-up --config n1.yaml")) {
            try (GroupClient client = GroupClient.connect(ClientOptions.builder(address)
                    .deadline(Duration.ofMinutes(2))
                    .build())) {
                List<CompletableFuture<Result>> sent = new ArrayList<>();
                for (int id = 1; id <= ROWS; id++) {
                    sent.add(client.submit(LedgerLoad.request("Open", id, 100)));
                    // TransferLater {"transfer": {"from": 1, "to": 2, "cents": 3}, "seconds": 16383}
                    sent.add(client.submit(
                            new Envelope("TransferLater", HexFormat.of().parseHex("0a0608011002180310ff7f")).encode()));
                }
                sent.forEach(CompletableFuture::join);
                try (TableView view = TableView.open(client)) {
                    output("snapshot" + online);
                    Result later = client.submit(LedgerLoad.request("Open", ROWS + 1, 7))
                            .get();

                    assertThat(later.sequence()).isEqualTo(view.sequence() + 1);
                    assertThat(view.rows("accounts")).hasSize(ROWS);
                    assertThat(view.tables().get(0).getSizeBytes()).isGreaterThan(ROWS * 8L);
                }
            }
            dump = output("table dump accounts" + online);
            timers = output("table timers --json" + online);
            output("backup ./b" + online);
            node.process().destroy();
            node.finish();
        }

        assertThat(dump).hasLineCount(ROWS + 1).endsWith("{\"key\": 2101, \"row\": {\"id\": 2101, \"cents\": 7}}\n");
        assertThat(timers).hasLineCount(ROWS).contains("\"id\": 2100", "ledger.TransferRequest\", \"from\": 1");
        dsfm("table dump accounts --from b >rows").finish();
        assertThat(directory.resolve("rows")).hasContent(dump);
        assertThat(output("table timers --json --from ./data")).isEqualTo(timers);

        // Only the snapshot and its catalog are left.
        FileTree.delete(directory.resolve("data/jars"));
        Files.deleteIfExists(directory.resolve("data/versions"));
        assertThat(dsfm("table dump accounts --format csv --from data").finish())
                .contains("key,id,cents", "2100,2100,100", "at sequence 4200 lack later inputs in the log (1)");
    }

    private String output(String arguments) {
        InJvmCommand command = InJvmCommand.in(workspace, arguments);
        command.requireSuccess();
        return command.out();
    }

    private Program dsfm(String arguments) throws IOException {
        return workspace.start(Installation.ENVIRONMENT, "bash", "-c", "exec ./dsfm " + arguments);
    }
}
