package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig.Limits;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits say what a node takes from clients, and not what it takes from other nodes or finds in its log. */
@Tag("slow")
final class DifferentLimitsTest {

    private static final int OUTPUT_BYTES = 16 << 20;
    /** Longer than what nodes with low limits send each other in one message. */
    private static final int LARGE_BYTES = 9 << 19;

    private static final Limits HIGH =
            new Limits(5 << 20, OUTPUT_BYTES, 6 << 20, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20);

    private static final Limits LOW =
            new Limits(1 << 10, OUTPUT_BYTES, 2 << 10, 1, 4, 65_536, 65_536, 10_000, 16 << 20);

    @TempDir
    private Path directory;

    @Test
    void aNodeTakesFromOthersAndReadsFromItsLogWhatItWouldNotTakeFromClients() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")) {
            group.with(HIGH).start("n1");
            group.with(LOW).start("n2");
            group.start("n3");
            group.lead("n1");
            try (GroupClient client = group.clientOf("n1")) {
                client.submit(new byte[LARGE_BYTES]).get(30, TimeUnit.SECONDS);
            }
            assertLevel(group, 1);

            group.stop("n1");
            group.start("n1"); // with the low limits by now

            assertLevel(group, 1);
            try (GroupClient client = group.client()) {
                client.submit(new byte[10]).get(30, TimeUnit.SECONDS);
            }
            assertLevel(group, 2);
        }
    }

    private static void assertLevel(TestGroup group, long sequence) {
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).hasSize(3).containsOnly(digests.get(0));
    }
}
