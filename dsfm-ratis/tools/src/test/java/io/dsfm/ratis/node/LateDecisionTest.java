package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under the majority policy, the group fails a committed call that only its leader has executed. */
@Tag("slow")
final class LateDecisionTest {

    private static final byte[] FAILED = LedgerMachine.input("failed");

    private final CompletableFuture<Void> mayAbort = new CompletableFuture<>();

    @TempDir
    private Path directory;

    @Test
    void noReaderOfTheLogSeesTheCallWithoutItsDecision() throws Exception {
        try (TestGroup group = new TestGroup(directory, "able", "limited", "limited")
                        .with(new StateMachineCatalog(List.of(provider("limited"), provider("able"))))
                        .with(new Arbitration("majority", Dispute.HALT, Duration.ofMinutes(1)))
                        .start();
                GroupClient client = group.client()) {
            group.lead("n1");
            client.submit(LedgerMachine.input("one")).get(60, TimeUnit.SECONDS);
            Execution leader = group.node("n1").parts().execution();
            eventually(
                    "the first call is executed",
                    () -> leader.mostAdvanced().progress().sequence() == 1);
            long firstIndex = leader.mostAdvanced().progress().index();
            FinalEntries entries = new FinalEntries(leader);

            CompletableFuture<Result> greedy = client.submit(LedgerMachine.input("greedy"));
            long index;
            try {
                eventually(
                        "the leader has executed the call",
                        () -> leader.mostAdvanced().progress().sequence() == 2);
                index = leader.mostAdvanced().progress().index();
                eventually(
                        "the call is committed and executed",
                        () -> Math.min(
                                        leader.executedOfLog(),
                                        leader.feed().committed().index())
                                >= index);
                eventually(
                        "only the earlier entries are final",
                        () -> entries.index() >= firstIndex && entries.index() < index);
                assertThat(entries.archivableThrough(index)).isLessThan(index);
                assertThat(group.node("n1").parts().group().calls().mayYetFail(index, true))
                        .isTrue();
            } finally {
                mayAbort.complete(null);
            }

            assertThat(greedy.get(60, TimeUnit.SECONDS).reply()).isEqualTo(FAILED);
            eventually("the call is final", () -> entries.index() > index);
            group.stop("n1");
            NodeConfig config = group.config("n1");
            SkipFile.write(
                    RaftDirectory.of(config.dataDirectory(), config.group()).path(), Skips.NONE);
            Path backup = directory.resolve("backup");
            try (OutputStream out = Files.newOutputStream(backup)) {
                RecoverableData.of(config.dataDirectory()).backUp(out);
            }
            assertThat(skipsIn(config.dataDirectory())).hasSize(1).isEqualTo(skipsIn(backup));
        }
    }

    private static List<Input> skipsIn(Path source) throws Exception {
        List<InputBatch> entries = new ArrayList<>();
        try (History history = History.open(source.toString(), null, RestorePoint.END)) {
            history.readEntries(entries::add);
        }
        return entries.stream()
                .flatMap(entry -> entry.inputs().stream())
                .filter(Input.Skip.class::isInstance)
                .toList();
    }

    private StateMachineProvider provider(String variant) {
        return new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public String variant() {
                return variant;
            }

            @Override
            public Duration callTimeLimit() {
                return Duration.ofMinutes(1);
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
            if (context.sequence() == 1 || isAble) {
                super.execute(context, input, outputs);
            } else {
                mayAbort.join();
                outputs.markAborted(new OutOfMemoryError());
            }
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(FAILED);
            outputs.markFailed(new IllegalStateException("the call exceeded a limit"));
        }
    }
}
