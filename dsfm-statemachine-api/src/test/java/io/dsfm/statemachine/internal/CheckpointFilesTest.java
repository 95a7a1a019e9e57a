package io.dsfm.statemachine.internal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CheckpointFilesTest {

    @Test
    void aCheckpointDoesNotStartWithoutRoomForItsCopy() {
        assertThatThrownBy(() -> checkpoint("mutable")).hasMessageContaining("No space left on device");
    }

    @Test
    void anImmutableFileNeedsNoRoom() {
        assertThatCode(() -> checkpoint("immutable")).doesNotThrowAnyException();
    }

    @SuppressWarnings("deprecation") // the node asks for it in the same way
    private static void checkpoint(String file) throws Exception {
        StateMachine machine = OnDiskMachine.create(new Provider(file), Map.of());
        try {
            machine.internalCapability(KeptFiles.class)
                    .orElseThrow()
                    .freeze()
                    .orElseThrow()
                    .release();
        } finally {
            ((AutoCloseable) machine).close();
        }
    }

    /** Its machines have one sparse file that is as large as the free space. */
    private record Provider(String file) implements OnDiskProvider {
        @Override
        public String application() {
            return "test";
        }

        @Override
        public String variant() {
            return "sparse";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create(Map<String, String> settings, Path directory) throws IOException {
            try (RandomAccessFile sparse =
                    new RandomAccessFile(directory.resolve(file).toFile(), "rw")) {
                sparse.setLength(directory.toFile().getUsableSpace());
            }
            return new Machine();
        }
    }

    private static final class Machine implements StateMachine, Checkpointable {
        @Override
        public void checkpoint(Path target) throws IOException {
            Files.createDirectory(target);
        }

        @Override
        public boolean isImmutable(Path file) {
            return file.equals(Path.of("immutable"));
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {}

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
