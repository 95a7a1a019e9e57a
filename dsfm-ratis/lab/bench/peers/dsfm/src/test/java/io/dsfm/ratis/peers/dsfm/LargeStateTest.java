package io.dsfm.ratis.peers.dsfm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peers.CountingStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow") // a plain `mvn verify` does not build this module
final class LargeStateTest {

    private static final int MEBIBYTE = 1 << 20;
    private static final int REQUESTS = 1_000;

    private final CountingStateMachine original = new CountingStateMachine(1);

    @Test
    void frozenViewIgnoresLaterRequests() throws IOException {
        apply(original);
        byte[] before = snapshot();
        ByteArrayOutputStream frozen = new ByteArrayOutputStream();

        try (CountingStateMachine.View view = original.freeze()) {
            apply(original);
            view.writeSnapshot(new DataOutputStream(frozen));
        }

        assertThat(before).hasSizeGreaterThan(MEBIBYTE);
        assertThat(Arrays.mismatch(frozen.toByteArray(), before)).isEqualTo(-1);
    }

    @Test
    void laterResultsShowWhetherTheTableWasRestored() throws IOException {
        apply(original);
        byte[] snapshot = snapshot();
        CountingStateMachine restored = restore(snapshot);
        Arrays.fill(snapshot, MEBIBYTE / 2, MEBIBYTE, (byte) 0);
        CountingStateMachine damaged = restore(snapshot);

        apply(original);
        apply(restored);
        apply(damaged);

        assertThat(original.state()).isEqualTo(restored.state()).isNotEqualTo(damaged.state());
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        original.writeSnapshot(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static CountingStateMachine restore(byte[] snapshot) throws IOException {
        CountingStateMachine machine = new CountingStateMachine(1);
        machine.restoreSnapshot(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return machine;
    }

    private static void apply(CountingStateMachine machine) {
        for (int i = 0; i < REQUESTS; i++) {
            machine.apply(
                    ByteBuffer.allocate(CountingStateMachine.REQUEST_LENGTH).putLong(0, i));
        }
    }
}
