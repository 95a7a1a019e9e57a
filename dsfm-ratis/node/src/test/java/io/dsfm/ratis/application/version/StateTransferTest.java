package io.dsfm.ratis.application.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.version.StateTransfer.SourceException;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state goes from one machine into another, and it is known which of them failed. */
@Timeout(60)
final class StateTransferTest {

    /** More than what waits between the two. */
    private static final int LARGE = 64 << 20;

    /** A state of so many bytes, of which it writes some and reads some. */
    private static final class Bytes implements StateMachine {
        private final int written;
        private final int wanted;
        private int read;
        private int version;

        Bytes(int written, int wanted) {
            this.written = written;
            this.wanted = wanted;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            byte[] chunk = new byte[100_003];
            for (int left = written; left > 0; left -= chunk.length) {
                out.write(chunk, 0, Math.min(left, chunk.length));
            }
            if (written < wanted) {
                throw new IllegalStateException("injected: no more");
            }
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            restoreSnapshot(0, in);
        }

        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
            if (wanted < 0) {
                throw new AssertionError("injected: no such state");
            }
            version = specificationVersion;
            read = in.readNBytes(wanted).length;
            if (read < wanted) {
                throw new IOException("cut short");
            }
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {}

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public long digest() {
            return read;
        }
    }

    @Test
    void carriesALargeStateOver() throws Exception {
        Bytes to = new Bytes(0, LARGE);

        transfer(new Bytes(LARGE, 0), 1, to, 1);

        assertThat(to.read).isEqualTo(LARGE);
        assertThat(to.version).isZero();
    }

    @Test
    void saysWhichVersionWroteTheStateIfItIsAnother() throws Exception {
        Bytes to = new Bytes(0, 10);

        transfer(new Bytes(10, 0), 3, to, 4);

        assertThat(to.version).isEqualTo(3);
    }

    @Test
    void theOneThatGivesTheStateIsToBlameIfItFails() {
        assertThatThrownBy(() -> transfer(new Bytes(10, 20), 1, new Bytes(0, 20), 1))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("injected: no more");
    }

    @Test
    void aTruncatedStateIsRefusedEvenIfTheTargetAcceptsIt() {
        assertThatThrownBy(() -> transfer(new Bytes(100_003, LARGE), 1, new Bytes(0, 100_003), 1))
                .isInstanceOf(SourceException.class);
    }

    @Test
    void anErrorRefusesTheStateToo() {
        assertThatThrownBy(() -> transfer(new Bytes(10, 10), 1, new Bytes(0, -1), 2))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SourceException.class)
                .hasMessageContaining("injected: no such state");
    }

    /** The one that writes must not wait for ever for somebody who reads. */
    @Test
    void theOneThatTakesTheStateIsToBlameIfItLeavesSome() {
        assertThatThrownBy(() -> transfer(new Bytes(LARGE, 0), 1, new Bytes(0, 20), 1))
                .isNotInstanceOf(SourceException.class)
                .hasMessageContaining("did not read the whole snapshot");
    }

    private static void transfer(StateMachine from, int version, StateMachine to, int target) throws IOException {
        StateMachineProvider build = new StateMachineProvider() {
            @Override
            public String application() {
                return "bytes";
            }

            @Override
            public String variant() {
                return "plain";
            }

            @Override
            public int specificationVersion() {
                return target;
            }

            @Override
            public StateMachine create() {
                return to;
            }
        };
        StateTransfer.run(from, version, build, to, target);
    }
}
