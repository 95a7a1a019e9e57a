package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot shares its disk with the log, and a node exits if it cannot write that. */
@Tag("slow")
final class SnapshotOnSmallDiskTest {

    private static final int MEBIBYTE = 1 << 20;

    private Path disk;
    private volatile int snapshotMebibytes;
    private volatile long freeBytesAtFailure = -1;

    @BeforeEach
    void mount(@TempDir Path folder) throws Exception {
        disk = Files.createDirectories(folder.resolve("disk"));
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()), "it needs root");
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "--lazy", disk.toString());
    }

    @Test
    void aSnapshotThatDoesNotFitLeavesRoomForTheLog() throws Exception {
        try (TestGroup group = new TestGroup(disk, "plain").with(padded()).start();
                GroupClient client = group.client()) {
            client.submit(new byte[1]).join();

            snapshotMebibytes = 100;
            assertThatThrownBy(() -> group.node("n1").snapshot().join()).matches(DiskFault::isFull);

            assertThat(freeBytesAtFailure).isGreaterThan(2 * MEBIBYTE);
            assertThat(client.submit(new byte[1]).join().sequence()).isEqualTo(2);

            snapshotMebibytes = 50;
            assertThat(group.node("n1").snapshot().join()).isPositive();
        }
    }

    private StateMachineCatalog padded() {
        return new StateMachineCatalog(List.of(new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new PaddedMachine(super.create());
            }
        }));
    }

    private final class PaddedMachine extends ForwardingMachine {
        PaddedMachine(StateMachine machine) {
            super(machine);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            super.writeSnapshot(out);
            try {
                for (int i = 0; i < snapshotMebibytes; i++) {
                    out.write(new byte[MEBIBYTE]);
                }
            } catch (IOException e) {
                freeBytesAtFailure = disk.toFile().getUsableSpace();
                throw e;
            }
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException e) {
            return false; // there is no such program
        }
    }
}
