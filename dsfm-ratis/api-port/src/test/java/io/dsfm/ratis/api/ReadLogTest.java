package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.api.v1.ReadTableRequest;
import io.dsfm.ratis.network.access.ReadLog;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.tls.Caller;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node logs who has read which table. */
@Tag("slow")
@Timeout(300)
final class ReadLogTest {

    private static final String READ = "dsfm.v1.Group/ReadTable";

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReadLog.class);
    private final ListAppender<ILoggingEvent> recorder = new ListAppender<>();

    @BeforeEach
    void record() {
        recorder.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(recorder);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(recorder);
        logger.setLevel(null);
    }

    @Test
    void everyRouteNamesItsReaderAndFailedReadsAreNotLogged(@TempDir Path directory) throws Exception {
        var rows = ReadTableRequest.newBuilder().setTable("rows").build();
        try (VaultNode node = new VaultNode(directory)) {
            Probes probes = new Probes(node);
            try {
                probes.grpc(
                        "submit",
                        "vault.Vault/Store",
                        StringValue.of(Secret.REQUEST.marker()),
                        List.of(),
                        text -> false);
                for (int i = 0; i < 3; i++) {
                    assertThat(read(probes, "inspect", "rows")).contains(Secret.ROW.marker());
                    probes.disconnect("inspect");
                    probes.grpc("inspect", READ, rows, List.of(), text -> false);
                }
                List<String> token = List.of("authorization", "Bearer " + node.token("inspect"));
                probes.json(VaultNode.NOBODY, HttpClient.Version.HTTP_1_1, READ, rows, token);
                read(probes, "inspect", "$timers");
                ClientFrame.Builder backup = ClientFrame.newBuilder();
                backup.getBackupBuilder();
                probes.client(
                        "administer", backup, frame -> frame.getBackupPiece().getLast());

                read(probes, "inspect", "");
                read(probes, "inspect", "missing");
                read(probes, "query", "rows");
                probes.grpc("query", READ, rows, List.of(), text -> false);
            } finally {
                probes.close();
            }
        }

        assertThat(lines())
                .filteredOn(line -> !line.contains("caller=dsfm:test/n1")) // the port's own reads from the leader
                .filteredOn(line -> !line.endsWith("repeats suppressed)")) // if the test has taken a minute
                .containsOnly(
                        "table read: table=rows, port=client, address=127.0.0.1, caller=inspect",
                        "table read: table=rows, port=api, caller=inspect",
                        "table read: table=rows, port=api, caller=token:inspect",
                        "table read: table=$timers, port=client, address=127.0.0.1, caller=inspect",
                        "backup read: port=client, address=127.0.0.1, caller=administer");
    }

    @Test
    void repeatsAreSuppressedAndANameCannotForgeALine() {
        ReadLog log = new ReadLog("api");
        for (int i = 0; i < 100; i++) {
            log.onTableRead(Caller.ANYBODY, null, "a");
        }
        log.onTableRead(new Caller("token:x\nWARN", Set.of(), ""), null, "a");

        assertThat(lines())
                .containsExactly(
                        "table read: table=a, port=api, caller=anonymous",
                        "table read: table=a, port=api, caller=token:x?WARN");
    }

    private static String read(Probes probes, String caller, String table) throws Exception {
        ClientFrame.Builder frame = ClientFrame.newBuilder();
        frame.getQueryBuilder().getTablesBuilder().setTable(table);
        return probes.client(caller, frame, NodeFrame::hasAnswer).text();
    }

    private List<String> lines() {
        return recorder.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
