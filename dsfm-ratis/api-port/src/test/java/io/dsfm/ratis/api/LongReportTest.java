package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The service library and a node together, of which each has its own tests of long queries. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LongReportTest {

    private static final int ROWS_PER_CALL = 5_000;
    private static final String CONFIG = """
        group: test
        node: n1
        data-directory: data
        application: reports
        variants: [heap]
        members:
          - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
        """;

    private static final CompletableFuture<Void> HALFWAY = new CompletableFuture<>();
    private static final CompletableFuture<Void> MAY_FINISH = new CompletableFuture<>();

    /** Its report pauses in the middle of a scan. */
    @Service(application = "reports", proto = VaultProto.class)
    public static final class Reports {

        private final Table<Long, StringValue> rows;

        public Reports(State state) {
            rows = state.table("rows", Keys.LONG, StringValue.getDefaultInstance());
        }

        public StringValue store(StringValue request, Context context) {
            for (int i = 0; i < ROWS_PER_CALL; i++) {
                rows.put(context.nextId(), request);
            }
            return request;
        }

        public StringValue wipe(StringValue request) {
            rows.scan().forEach(row -> rows.delete(row.key()));
            return request;
        }

        public StringValue read(StringValue request) {
            return StringValue.of(Long.toString(rows.size()));
        }

        public StringValue audit(StringValue request) {
            long count = 0;
            for (var row : rows.scan()) {
                count++;
                if (row.key() == ROWS_PER_CALL / 2) {
                    HALFWAY.complete(null);
                    MAY_FINISH.join();
                }
            }
            return StringValue.of(count + " of " + rows.size());
        }
    }

    @Test
    void aReportSeesOneStateWhileItsRowsAreDeleted(@TempDir Path directory) throws Exception {
        NodeConfig config =
                NodeConfigReader.parse(CONFIG.formatted(FreePorts.find(2).toArray()), directory.resolve("node.yaml"));
        var catalog = new StateMachineCatalog(List.of(Services.variant(Reports.class, "heap")));
        var options = new ClientOptions(List.of(config.self().clientAddress()), "test", 1, 16, Duration.ofMinutes(1));
        try (DsfmNode node = DsfmNode.start(config, catalog);
                GroupClient client = GroupClient.connect(options)) {
            Stub.eventually("the node is ready", node::isReady);
            client.submit(call("Store")).get();
            CompletableFuture<byte[]> report = client.query(call("Audit"));
            HALFWAY.get();

            client.submit(call("Wipe")).get();
            assertThat(text(client.query(call("Read")).get())).isEqualTo("0");

            MAY_FINISH.complete(null);
            assertThat(text(report.get())).isEqualTo("5000 of 5000");
        } finally {
            MAY_FINISH.complete(null);
        }
    }

    private static byte[] call(String method) {
        return new Envelope(method, new byte[0]).encode();
    }

    private static String text(byte[] answer) throws Exception {
        return StringValue.parseFrom(Reply.decode(ByteBuffer.wrap(answer)).response())
                .getValue();
    }
}
