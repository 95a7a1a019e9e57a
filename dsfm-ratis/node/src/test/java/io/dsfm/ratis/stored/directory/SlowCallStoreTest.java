package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.stored.directory.SlowCallStore.Stage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's promises and votes outlast a restart. */
final class SlowCallStoreTest {

    private static final MachineCall INPUT = new MachineCall(MachineCall.Kind.INPUT, 1, 5, 3, 2);
    private static final MachineCall TIMER = new MachineCall(MachineCall.Kind.TIMER, 2, 9, 6, 4);

    @TempDir
    private Path group;

    @Test
    void storesItsStagesAsTextWithAChecksum() throws Exception {
        SlowCallStore store = SlowCallStore.open(group);
        store.advance(INPUT, Stage.KEPT);
        store.tryWithhold(TIMER, call -> false);
        store.advance(TIMER, Stage.VOTED_FAIL);
        Path file = group.resolve("slow-calls");

        SlowCallStore restarted = SlowCallStore.open(group);

        assertThat(file).content().startsWith("kept input 1 5 3 2\nvoted_fail timer 2 9 6 4\nchecksum=");
        assertThat(restarted.withheld()).containsExactly(TIMER);
        assertThat(restarted.hasVotedToFail(2, 6)).isTrue();
        assertThat(restarted.lastPosition()).isEqualTo(6);
        Files.writeString(file, Files.readString(file).replace("fail", "keep"));
        assertThatThrownBy(() -> SlowCallStore.open(group)).isInstanceOf(DamagedDataException.class);
    }

    @Test
    void withholdsACallWhileItLooksForAResultAndNotAfterItHasFoundOne() throws Exception {
        SlowCallStore store = SlowCallStore.open(group);

        assertThat(store.tryWithhold(INPUT, store::isWithheld)).isFalse();

        assertThat(store.hasWithheld()).isFalse();
        assertThat(group).isEmptyDirectory();
    }
}
