package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"plain+other, agree:2, digest, release_stalled", "plain, earliest, writeSnapshot, execution_stalled"})
    void aLeaderIsNotReadyWhileAnInstanceThatItNeedsHangs(String variants, String policy, String method, String reason)
            throws Exception {
        AtomicBoolean isArmed = new AtomicBoolean();
        CompletableFuture<Void> hung = new CompletableFuture<>();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        ForwardingProvider hanging = new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new ForwardingMachine(super.create()) {
                    @Override
                    public long digest() {
                        hangIn("digest");
                        return super.digest();
                    }

                    @Override
                    public void writeSnapshot(OutputStream out) throws IOException {
                        hangIn("writeSnapshot");
                        super.writeSnapshot(out);
                    }
                };
            }

            private void hangIn(String called) {
                if (isArmed.get() && called.equals(method)) {
                    hung.complete(null);
                    unblocked.join();
                }
            }
        };
        try (TestGroup group = new TestGroup(directory, variants)
                        .with(new StateMachineCatalog(List.of(hanging, LedgerMachine.provider("other"))))
                        .with(new Arbitration(policy, Dispute.HALT, Duration.ofMinutes(10)))
                        .start();
                GroupClient client = group.client(1, Duration.ofSeconds(60));
                NodeClient admin = NodeClient.connect(
                        group.config("n1").members().get(0).clientAddress(), "", Duration.ofSeconds(60))) {
            client.submit(input("one")).get();
            // A leader that has just started can briefly give the same reason.
            eventually("the node has become ready", group.node("n1")::isReady);
            try {
                isArmed.set(true);
                admin.snapshot();
                hung.get();
                client.submit(input("two"));
                eventually(
                        "the reason",
                        () -> admin.glance().join().getWaitReason().equals(reason));
                assertThat(group.status("n1").getMetricsMap())
                        .containsEntry("node.ready", 0.0)
                        .containsEntry("node.waiting." + reason, 1.0);
            } finally {
                unblocked.complete(null);
            }
            eventually("the node is ready", group.node("n1")::isReady);
        }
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
                AtomicReference<String> reason = new AtomicReference<>("");
                eventually("the node is not ready", () -> {
                    var found = readiness.ready();
                    reason.set(found.reason());
                    return !found.isHealthy();
                });
                return reason.get();
            } finally {
                repair.run();
            }
        }
    }
}
