package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.TableViews;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a view on a leader that releases results before they are committed. */
@Tag("slow")
final class TableViewsTest {
    private static final TableRequest OPEN =
            TableRequest.newBuilder().setKeep(true).build();

    private final AtomicInteger open = new AtomicInteger();

    @Test
    void anIdleViewIsFreedAndOneOfTruncatedStateIsNeverShown(@TempDir Path directory) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(NodeConfig.Release.LOCAL)
                .withLongLease()) {
            group.with(new StateMachineCatalog(
                            List.of(new NoTables(group.config("n1").application()))))
                    .start();
            String leader = group.awaitLeader();
            Execution execution = group.node(leader).parts().execution();
            // As if each isolation came just after the leadership was confirmed.
            TableViews views = new TableViews(
                    execution, CompletableFuture::completedFuture, () -> "", directory, Duration.ofMillis(100));

            long idle = views.read(OPEN).get().getView();
            TestGroup.eventually("the view expires", () -> open.get() == 0);
            assertThatThrownBy(views.read(OPEN.toBuilder().setView(idle).build())::get)
                    .hasMessageContaining("expired");

            try (GroupClient client = group.clientOf(leader)) {
                client.submit(new byte[1]).get();
                group.awaitCaughtUp();
                group.isolate(leader);
                var unused = client.submit(new byte[1]);
                TestGroup.eventually(
                        "it is executed",
                        () -> execution.mostAdvanced().progress().sequence() == 2);
                CompletableFuture<TablePage> speculative = views.read(OPEN);
                TestGroup.eventually("it is frozen", () -> open.get() == 1 || speculative.isDone());
                group.awaitLeaderOtherThan(leader);
                group.heal();

                assertThatThrownBy(speculative::get).hasCauseInstanceOf(RefusedException.class);
                TestGroup.eventually("the view is freed", () -> open.get() == 0);
            }
        }
    }

    @Test
    void aViewNeedsAnAgreedStateUnderThePoliciesThatCompare(@TempDir Path directory) throws Exception {
        NoTables plain = new NoTables(LedgerMachine.APPLICATION);
        StateMachineProvider wrong = new ForwardingProvider(plain) {
            @Override
            public String variant() {
                return "wrong";
            }

            @Override
            public byte[] schema() {
                return plain.schema();
            }

            @Override
            public StateMachine create() {
                NoTables machine = new NoTables(application());
                machine.digest = 1;
                return machine;
            }
        };
        try (TestGroup group = new TestGroup(directory, "wrong", "plain", "plain")
                        .with(new StateMachineCatalog(List.of(plain, wrong)))
                        .with(new NodeConfig.Arbitration("majority", NodeConfig.Dispute.HALT, TestGroup.TIMEOUT))
                        .start();
                GroupClient client = group.client()) {
            group.lead("n1");
            client.submit(new byte[1]).get();

            assertThatThrownBy(read(group, "n1", directory)::get).hasCauseInstanceOf(RefusedException.class);

            TestGroup.eventually(
                    "a correct node shows its tables",
                    () -> read(group, "n2", directory)
                            .handle((page, failure) -> failure == null)
                            .join());
        }
    }

    private static CompletableFuture<TablePage> read(TestGroup group, String node, Path directory) {
        Execution execution = group.node(node).parts().execution();
        return new TableViews(execution, CompletableFuture::completedFuture, () -> "", directory, TableViews.IDLE)
                .read(TableRequest.getDefaultInstance());
    }

    /** Has an empty catalog, and counts its views. */
    private final class NoTables implements StateMachineProvider, StateMachine {
        private final String application;
        private long digest;

        NoTables(String application) {
            this.application = application;
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public byte[] readTables(ByteBuffer request) {
            byte operation = request.get();
            if (operation > 3) { // as a library that knows no changes
                return new byte[0];
            }
            open.addAndGet(operation == 1 ? 1 : -1);
            return new byte[] {5, 1, 0, 0, 0, 0};
        }

        @Override
        public String application() {
            return application;
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public byte[] schema() {
            return new byte[1];
        }

        @Override
        public StateMachine create() {
            return new NoTables(application);
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(new byte[0]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return digest;
        }
    }
}
