package io.dsfm.ratis.peers.dsfm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peers.CountingStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended") // it fills 300 MB of heap
final class PausingServiceTest {

    /** Enough for one rebuild at 1% of tombstones, and for none at 10%. */
    private static final int REQUESTS = 1_500;

    @Test
    void neitherARebuildNorARestoreChangesAResult() throws IOException {
        CountingStateMachine often = new CountingStateMachine(0, 1);
        CountingStateMachine rarely = new CountingStateMachine(0, 10);
        assertSameResults(often, rarely);

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream(33 << 20);
        often.writeSnapshot(new DataOutputStream(snapshot));
        rarely.apply(request(-1));
        rarely.restoreSnapshot(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));

        assertSameResults(often, rarely);
    }

    private static void assertSameResults(CountingStateMachine one, CountingStateMachine other) {
        for (int number = 1; number <= REQUESTS; number++) {
            assertThat(one.apply(request(number))).isEqualTo(other.apply(request(number)));
        }
    }

    private static ByteBuffer request(long number) {
        return ByteBuffer.allocate(CountingStateMachine.REQUEST_LENGTH).putLong(0, number);
    }
}
