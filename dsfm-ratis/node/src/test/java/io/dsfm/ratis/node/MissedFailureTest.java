package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The group fails a call while n3 is cut off. Only n3 could finish that call, and would do so immediately. */
@Tag("slow")
final class MissedFailureTest {

    private static final byte[] GREEDY = LedgerMachine.input("greedy");

    @TempDir
    private Path directory;

    private final CompletableFuture<String> onReturningNode = new CompletableFuture<>();

    @Test
    void aReturningNodeFailsTheCallEvenIfItsDiskIsSlow() throws Exception {
        try (TestGroup group = new TestGroup(directory, "limited", "limited", "able")
                .with(new StateMachineCatalog(List.of(provider("limited"), provider("able"))))
                .start()) {
            group.lead("n1");
            group.awaitCaughtUp();
            group.isolate("n3");
            try (GroupClient client = group.clientOf("n1")) {
                client.submit(GREEDY).get(60, TimeUnit.SECONDS);
            }

            SkipStore skips = skipsOf(group, "n3");
            synchronized (skips) { // stands for an fsync of the skip file that takes longer than the entry
                // A new link starts with this notice, but the test's partition leaves the links up.
                var unused = skips.adopt(skipsOf(group, "n1").stored());
                group.heal();
                assertThat(onReturningNode.get(60, TimeUnit.SECONDS)).isEqualTo("failed");
            }

            assertThat(Set.copyOf(group.digestsAt(1))).hasSize(1);
            eventually("the failure is stored", () -> !skips.stored().all().isEmpty());
        }
    }

    private static SkipStore skipsOf(TestGroup group, String node) {
        return group.node(node).parts().group().calls().skips();
    }

    private StateMachineProvider provider(String variant) {
        return new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public String variant() {
                return variant;
            }

            @Override
            public Duration callTimeLimit() {
                return Duration.ofMillis(500);
            }

            @Override
            public StateMachine create() {
                return new Limited(super.create(), variant.equals("able"));
            }
        };
    }

    private final class Limited extends ForwardingMachine {

        private final boolean isAble;

        Limited(StateMachine machine, boolean isAble) {
            super(machine);
            this.isAble = isAble;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            if (isAble) {
                onReturningNode.complete("executed");
                super.execute(context, input, outputs);
            } else {
                outputs.markAborted(new OutOfMemoryError());
            }
        }

        @Override
        public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
            if (isAble) {
                onReturningNode.complete("failed");
            }
            outputs.reply(GREEDY);
            outputs.markFailed(new IllegalStateException("the call exceeded a limit"));
        }
    }
}
