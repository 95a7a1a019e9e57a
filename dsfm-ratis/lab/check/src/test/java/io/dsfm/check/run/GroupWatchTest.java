package io.dsfm.check.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.Status;
import org.junit.jupiter.api.Test;

final class GroupWatchTest {

    @Test
    void aSnapshotThatAPartitionDelaysIsNoProblem() {
        String delayed =
                "this node's own snapshot: too few voters could take a digest at the same entry; check their load and the network: attempts=32";
        String failed = "the snapshot for n3: no space left";

        assertThat(hasTrouble("")).isFalse();
        assertThat(hasTrouble(delayed)).isFalse();
        assertThat(hasTrouble(failed)).isTrue();
        assertThat(hasTrouble(delayed + "; " + failed)).isTrue();
    }

    private static boolean hasTrouble(String text) {
        return GroupWatch.hasSnapshotTrouble(
                Status.newBuilder().setSnapshotTrouble(text).build());
    }
}
