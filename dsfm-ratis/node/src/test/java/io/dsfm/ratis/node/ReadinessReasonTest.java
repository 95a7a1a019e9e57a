package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that is not ready names the actual cause. */
@Tag("slow")
@Timeout(120)
final class ReadinessReasonTest {

    @TempDir
    private Path directory;

    @Test
    void aLeaderWhoseInstanceIsBlockedBlamesTheInstanceAndNotTheQuorum() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();

        assertThat(reasonAfter(unblocked::join, () -> unblocked.complete(null)))
                .contains("plain")
                .doesNotContain("quorum");
    }

    @Test
    void aStorageFaultIsNamed() throws Exception {
        Runnable fault = () -> {
            throw new IOError(new IOException("No space left on device"));
        };

        assertThat(reasonAfter(fault, () -> {}))
                .startsWith("no healthy instance: plain is ")
                .contains("No space left on device");
    }

    @Test
    void theMessageOfAnotherExceptionIsNotPublished() throws Exception {
        Runnable bug = () -> {
            throw new IllegalStateException("account 4711");
        };

        assertThat(reasonAfter(bug, () -> {})).contains("plain").doesNotContain("4711");
    }

    /** Returns why a single node is not ready once an input has run into {@code fault}. */
    private String reasonAfter(Runnable fault, Runnable repair) throws Exception {
        ForwardingProvider faulty = new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new ForwardingMachine(super.create()) {
                    @Override
                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                        fault.run();
                        super.execute(context, input, outputs);
                    }
                };
            }
        };
        try (TestGroup group = new TestGroup(directory, "plain")
                        .with(new StateMachineCatalog(List.of(faulty)))
                        .start();
                GroupClient client = group.client(1, Duration.ofSeconds(60))) {
            Readiness readiness = group.node("n1").parts().readiness();
            eventually("the node is ready", () -> readiness.ready().isHealthy());
            try {
                client.submit(input("one"));
                eventually("the node is not ready", () -> !readiness.ready().isHealthy());
                return readiness.ready().reason();
            } finally {
                repair.run();
            }
        }
    }
}
