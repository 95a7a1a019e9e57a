package io.dsfm.ratis.faults.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableCallsTest {

    /** It runs inside a node's fsync, so an exception would look like that node's bug. */
    @Test
    void readsPastACallWhoseNumberHasAFlippedBit(@TempDir Path folder) throws IOException {
        Path segment = Files.createDirectories(folder.resolve("current")).resolve("log_inprogress_0");
        ByteBuffer calls = ByteBuffer.allocate(2 * Call.BYTES)
                .put(new Call(1 | 1L << 43, 0, 0, 0, 0).bytes(Call.BYTES))
                .put(new Call(2, 0, 0, 0, 0).bytes(Call.BYTES));
        Files.write(segment, calls.array());
        DurableCalls durable = new DurableCalls();

        durable.onDurable(segment, calls.capacity());

        assertThat(durable.contains(1)).isFalse();
        assertThat(durable.contains(2)).isTrue();
    }
}
