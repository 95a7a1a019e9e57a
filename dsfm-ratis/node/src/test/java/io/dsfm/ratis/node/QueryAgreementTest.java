package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.node.query.QueryBans;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queries under {@code agree:N} and {@code majority}, on real nodes whose variants differ only in their answers. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class QueryAgreementTest {

    private static final byte[] INCREMENT = {0};
    private static final byte[] SHORT = {};
    private static final byte[] LONG = {1};

    @TempDir
    private Path directory;

    private final AtomicInteger openViews = new AtomicInteger();
    private volatile CompletableFuture<Void> mayFinish = CompletableFuture.completedFuture(null);

    @ParameterizedTest
    @CsvSource({"agree:2, liar+plain+other, n1", "majority, liar plain other, n1", "majority, plain liar other, n2"})
    void aLiarIsOutvotedAndQuarantined(String policy, String nodes, String liar) throws Exception {
        try (TestGroup group = start(policy, nodes);
                GroupClient client = group.client()) {
            client.submit(INCREMENT).get();

            eventually("the liar is quarantined", () -> {
                assertThat(count(client.query(SHORT))).isEqualTo(1);
                return execution(group, liar).alarm().quarantines(0) > 0;
            });

            assertThat(execution(group, liar).alarm().lastDescription()).contains("query was outvoted");
            client.submit(INCREMENT).get();
            assertThat(count(client.query(LONG))).isEqualTo(2);
            group.othersThan(liar)
                    .forEach(node -> assertThat(execution(group, node).alarm().quarantines())
                            .isZero());
        }
    }

    @ParameterizedTest
    @CsvSource({"agree:2, liar+plain", "majority, liar plain thrower"})
    void aTieRefusesTheQueryAndBlamesNobody(String policy, String nodes) throws Exception {
        try (TestGroup group = start(policy, nodes);
                GroupClient client = group.client()) {
            assertThatThrownBy(() -> client.query(SHORT).get()).hasMessageContaining("the answers differ");

            eventually(
                    "the alarm is raised", () -> execution(group, "n1").alarm().count() > 0);
            client.submit(INCREMENT).get();
            assertThat(execution(group, "n1").alarm().quarantines()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"agree:2, thrower+plain+other", "majority, thrower plain other"})
    void answersStayLinearizableUnderContinuousWritesAlthoughOneVariantThrows(String policy, String nodes)
            throws Exception {
        AtomicLong written = new AtomicLong();
        try (TestGroup group = start(policy, nodes);
                GroupClient writer = group.client(1);
                GroupClient reader = group.client(2)) {
            for (int i = 0; i < 8; i++) {
                keepWriting(writer, written);
            }
            eventually("the writes have begun", () -> written.get() > 0);
            for (int i = 0; i < 60; i++) {
                long before = written.get();
                assertThat(count(reader.query(i % 4 == 0 ? LONG : SHORT))).isGreaterThanOrEqualTo(before);
            }

            assertThat(execution(group, "n1").alarm().count()).isZero();
            eventually("all views are released", () -> openViews.get() == 0);
        }
    }

    @Test
    void theOtherVariantsAnswerAQueryThatTheLeadersHasBanned() throws Exception {
        try (TestGroup group = start("majority", "liar plain other");
                GroupClient client = group.client()) {
            client.submit(INCREMENT).get();
            Execution leader = execution(group, "n1");
            leader.queries().bans().renew(QueryBans.of(leader.instances().get(0), SHORT));

            assertThat(count(client.query(SHORT))).isEqualTo(1);
            assertThat(leader.alarm().quarantines()).isZero();
        }
    }

    private static void keepWriting(GroupClient client, AtomicLong written) {
        var unused = client.submit(INCREMENT).thenRunAsync(() -> {
            written.incrementAndGet();
            keepWriting(client, written);
        });
    }

    @Test
    void callsToOtherGroupsNeedAgreement() throws Exception {
        try (TestGroup group = start("agree:2", "liar+plain");
                GroupClient client = group.client()) {
            client.submit(INCREMENT).get();
            byte[] outbox = StringValue.of("$Outbox").toByteArray();

            assertThatThrownBy(execution(group, "n1").queries().queryHere("", outbox, new QueryTicket())::get)
                    .hasMessageContaining("the answers differ");
        }
    }

    @Test
    void aLongQueryOutlastsAPollAndKeepsItsEntry() throws Exception {
        mayFinish = new CompletableFuture<>();
        try (TestGroup group = start("majority", "plain plain other");
                GroupClient client = group.client()) {
            client.submit(INCREMENT).get();
            CompletableFuture<byte[]> answer = client.query(LONG);
            eventually("all voters run it", () -> openViews.get() == 3);
            client.submit(INCREMENT).get();
            var unused = mayFinish.completeOnTimeout(null, 500, TimeUnit.MILLISECONDS);

            assertThat(count(answer)).isEqualTo(1);
        }
    }

    @Test
    void anObserverGivesTheVotersAnswer() throws Exception {
        try (TestGroup group = group("majority", "plain liar").observedBy("n2").start()) {
            group.awaitLeader();
            Execution observer = execution(group, "n2");
            try (GroupClient client = group.client()) {
                client.submit(INCREMENT).get();
            }
            eventually("the observer has the result", () -> observer.stream().newest() == 1);

            assertThat(count(observer.queries().queryHere("", SHORT, new QueryTicket())))
                    .isEqualTo(1);
        }
    }

    private TestGroup group(String policy, String nodes) {
        List<StateMachineProvider> variants = Stream.of("plain", "other", "liar", "thrower")
                .<StateMachineProvider>map(Counter::new)
                .toList();
        return new TestGroup(directory, nodes.split(" "))
                .with(new StateMachineCatalog(variants))
                .with(new NodeConfig.Arbitration(policy, NodeConfig.Dispute.HALT, Duration.ofMinutes(1)));
    }

    private TestGroup start(String policy, String nodes) throws Exception {
        TestGroup group = group(policy, nodes).start();
        group.awaitCaughtUp();
        group.lead("n1");
        return group;
    }

    private static Execution execution(TestGroup group, String node) {
        return group.node(node).parts().execution();
    }

    private static long count(CompletableFuture<byte[]> answer) {
        return ByteBuffer.wrap(answer.join()).getLong();
    }

    private final class Counter implements StateMachineProvider, StateMachine, FrozenQueries {

        private final String variant;
        private long count;

        Counter(String variant) {
            this.variant = variant;
        }

        private byte[] answer(long state) {
            if (variant.equals("thrower")) {
                throw new IllegalStateException("a bug in the query");
            }
            return ByteBuffer.allocate(Long.BYTES)
                    .putLong(variant.equals("liar") ? -1 : state)
                    .array();
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return answer(count);
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public byte @Nullable [] tryQuery(String caller, ByteBuffer query) {
            return query.hasRemaining() ? null : answer(count);
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public <T> Optional<T> internalCapability(Class<T> type) {
            return type == FrozenQueries.class ? Optional.of(type.cast(this)) : Optional.empty();
        }

        @Override
        public FrozenQueries.View freeze() {
            long frozen = count;
            openViews.incrementAndGet();
            return new FrozenQueries.View() {
                @Override
                public byte[] query(String caller, ByteBuffer query) {
                    mayFinish.join();
                    return answer(frozen);
                }

                @Override
                public boolean watch() {
                    return false;
                }

                @Override
                public void abort() {}

                @Override
                public void cancel() {}

                @Override
                public void release() {
                    openViews.decrementAndGet();
                }
            };
        }

        @Override
        public String application() {
            return LedgerMachine.APPLICATION;
        }

        @Override
        public String variant() {
            return variant;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new Counter(variant);
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            count++;
            outputs.reply(new byte[0]);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }

        @Override
        public long digest() {
            return count;
        }
    }
}
