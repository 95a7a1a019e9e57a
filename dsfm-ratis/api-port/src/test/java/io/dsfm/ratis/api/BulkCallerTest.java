package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.api.Stub.Call;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small caller shares an API port with one that has many slow calls waiting. */
@Tag("slow")
final class BulkCallerTest {

    private static final String SUBMIT = "dsfm.v1.Group/Submit";
    private static final int BULK_CALLS = 1_500;

    private final AtomicInteger executed = new AtomicInteger();
    private volatile boolean isSlow = true;

    @Test
    void aSmallCallerOvertakesTheWaitingCallsOfABulkCaller(@TempDir Path directory) throws Exception {
        NodeConfig config = LedgerNodes.configs(directory, 1).get(0);
        SubmitRequest request = SubmitRequest.newBuilder()
                .setInput(ByteString.copyFromUtf8("x"))
                .build();
        DsfmNode node = DsfmNode.start(config, new StateMachineCatalog(List.of(new SlowProvider())));
        try (node;
                Stub bulk = new Stub(config.api().address());
                Stub small = new Stub(config.api().address())) {
            for (int i = 0; i < 20; i++) { // the leader learns what a call costs
                assertThat(small.call(SUBMIT, request).end()).isEqualTo("OK executed");
            }
            List<Call> waiting = Stream.generate(() -> bulk.call(SUBMIT, request))
                    .limit(BULK_CALLS)
                    .toList();
            Stub.eventually("the calls have waited long", () -> executed.get() > 100);

            long sequence = small.call(SUBMIT, request).sequence();

            isSlow = false;
            assertThat(waiting).allSatisfy(call -> assertThat(call.end()).isEqualTo("OK executed"));
            assertThat(sequence).isLessThan(BULK_CALLS);
        }
    }

    private final class SlowProvider implements StateMachineProvider {
        @Override
        public String application() {
            return "ledger";
        }

        @Override
        public String variant() {
            return "heap";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new SlowMachine();
        }
    }

    private final class SlowMachine implements StateMachine {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            if (isSlow) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
            executed.incrementAndGet();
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
            return 0;
        }
    }
}
