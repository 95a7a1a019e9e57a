package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.node.instance.QueryPool;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Long queries on real nodes. Each lasts until the test lets it finish, or the node aborts it. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LongQueriesTest {

    private static final byte[] SHORT = {};
    private static final byte[] LONG = {1};
    private static final byte[] INCREMENT = {0};

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    private final AtomicInteger declined = new AtomicInteger();
    private final AtomicInteger frozen = new AtomicInteger();
    private final AtomicInteger released = new AtomicInteger();
    private TestGroup group;

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void laterWritesAndShortQueriesOfTheSameClientOvertakeALongQuery() throws Exception {
        start(new TestGroup(directory, "plain"));
        try (GroupClient client = group.client()) {
            client.submit(INCREMENT).get();
            CompletableFuture<byte[]> answer = client.query(LONG);
            eventually("it is frozen", () -> frozen.get() > 0);

            client.submit(INCREMENT).get();
            assertThat(client.query(SHORT).get()).containsExactly(2);

            mayFinish.complete(null);
            assertThat(answer.get()).containsExactly(1);
        }
    }

    @Test
    void aResentQueryRunsOnceAndEndsWithItsConnection() throws Exception {
        String leader = start(new TestGroup(directory, "plain"));
        try (RawConnection connection = connect(leader)) {
            connection.send(query(1, LONG));
            eventually("it is frozen", () -> frozen.get() == 1);

            connection.send(query(1, LONG));
            connection.send(query(2, SHORT));

            assertThat(connection.await(NodeFrame::hasAnswer).getAnswer().getCorrelationId())
                    .isEqualTo(2);
            assertThat(declined).hasValue(1);
        }
        eventually("its view is released", () -> released.get() == 1);

        mayFinish.complete(null);
        try (RawConnection connection = connect(leader)) {
            for (int round = 0; round < 2; round++) { // it is neither banned nor taken for one in progress
                connection.send(query(1, LONG));
                assertThat(connection
                                .await(frame -> frame.hasAnswer() || frame.hasRefusal())
                                .hasAnswer())
                        .isTrue();
            }
        }
    }

    @Test
    void aFullPoolRefusesOnlyLongQueriesAndAClientRetriesThem() throws Exception {
        String leader = start(new TestGroup(directory, "plain"));
        int capacity = QueryPool.RUNNING_MAX + QueryPool.WAITING_MAX;
        try (RawConnection connection = connect(leader);
                GroupClient client = group.client()) {
            for (int id = 1; id <= capacity + 1; id++) {
                connection.send(query(id, LONG));
            }
            Refusal refusal = connection.await(NodeFrame::hasRefusal).getRefusal();
            assertThat(refusal.getReason()).isEqualTo(RefusalReason.BUSY);
            assertThat(refusal.getDetail()).contains("too many long queries; retry later");

            CompletableFuture<byte[]> retried = client.query(LONG);
            eventually("it is refused and resent", () -> declined.get() >= capacity + 3);
            client.submit(INCREMENT).get();
            assertThat(client.query(SHORT).get()).containsExactly(1);
            assertThat(frozen).as("waiting queries have no view").hasValueLessThanOrEqualTo(QueryPool.RUNNING_MAX);

            mayFinish.complete(null);
            assertThat(retried.get()).containsExactly(1);
        }
    }

    @Test
    void aShutdownEndsALongQueryAndReleasesItsView() throws Exception {
        String leader = start(new TestGroup(directory, "plain"));
        var unused = execution(leader).queries().query("", LONG, new QueryTicket());
        eventually("it is frozen", () -> frozen.get() == 1);

        group.stop(leader);

        eventually("its view is released", () -> released.get() == 1);
    }

    @Test
    void anAnswerFromSpeculativeStateIsHeldBackAndNeverSentIfThatIsTruncated() throws Exception {
        String leader = start(new TestGroup(directory, "plain", "plain", "plain").with(NodeConfig.Release.COVERED));
        Execution execution = execution(leader);
        try (GroupClient client = group.clientOf(leader)) {
            client.submit(INCREMENT).get();
            group.awaitCaughtUp();
            group.isolate(leader);
            var unused = client.submit(INCREMENT);
            eventually(
                    "it is executed", () -> execution.mostAdvanced().progress().sequence() == 2);

            // As if the isolation came just after the leadership was confirmed. One query ends before the truncation.
            CompletableFuture<byte[]> finished =
                    execution.queries().query("", new byte[] {Counter.INSTANT}, new QueryTicket());
            CompletableFuture<byte[]> running = execution.queries().query("", LONG, new QueryTicket());
            eventually("both are frozen", () -> frozen.get() == 2 && released.get() == 1);
            group.awaitLeaderOtherThan(leader);
            group.heal();

            assertThatThrownBy(finished::get).hasMessageContaining("NOT_LEADER");
            assertThatThrownBy(running::get).hasMessageContaining("NOT_LEADER");
            eventually("the running query is aborted", () -> released.get() == 2);
        }
    }

    private String start(TestGroup created) throws Exception {
        group = created;
        group.with(new StateMachineCatalog(List.of(new Counter()))).start();
        try (GroupClient client = group.client()) {
            client.query(SHORT).get(); // a new leader may refuse the first attempts
        }
        return group.awaitLeader();
    }

    private Execution execution(String node) {
        return group.node(node).parts().execution();
    }

    private RawConnection connect(String node) throws IOException {
        return new RawConnection(group.config(node).self().clientAddress());
    }

    private static ClientFrame.Builder query(long id, byte[] bytes) {
        return ClientFrame.newBuilder()
                .setQuery(Query.newBuilder().setCorrelationId(id).setQuery(ByteString.copyFrom(bytes)));
    }

    /** Counts its inputs. Like a service, it declines long queries: here, all but the empty one. */
    private final class Counter implements StateMachineProvider, StateMachine, FrozenQueries {

        /** A query that is declined, but does not wait for the test. */
        static final byte INSTANT = 2;

        private byte count;

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public byte[] tryQuery(String caller, ByteBuffer query) {
            if (!query.hasRemaining()) {
                return query(query);
            }
            declined.incrementAndGet();
            return null;
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public <T> Optional<T> internalCapability(Class<T> type) {
            return type == FrozenQueries.class ? Optional.of(type.cast(this)) : Optional.empty();
        }

        @Override
        public View freeze() {
            frozen.incrementAndGet();
            byte[] answer = {count};
            CompletableFuture<Void> mayEnd = mayFinish.copy();
            return new View() {
                @Override
                public byte[] query(String caller, ByteBuffer query) {
                    if (query.get() != INSTANT) {
                        mayEnd.join();
                    }
                    return answer;
                }

                @Override
                public boolean watch() {
                    return false;
                }

                @Override
                public void abort() {
                    throw new AssertionError("no query exceeds a limit");
                }

                @Override
                public void cancel() {
                    mayEnd.complete(null);
                }

                @Override
                public void release() {
                    released.incrementAndGet();
                }
            };
        }

        @Override
        public String application() {
            return LedgerMachine.APPLICATION;
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        /** Puts the deadline beyond the test's timeout, so that it cannot be what ends a query. */
        @Override
        public Duration callTimeLimit() {
            return Duration.ofHours(1);
        }

        @Override
        public StateMachine create() {
            return new Counter();
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            count++;
            outputs.reply(new byte[0]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[] {count};
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(count);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            count = (byte) in.read();
        }

        @Override
        public long digest() {
            return count;
        }
    }
}
