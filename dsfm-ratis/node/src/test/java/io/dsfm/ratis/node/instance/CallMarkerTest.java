package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.machine.MachineCall;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who owns a call. The test's thread plays both the instance's thread and the one that watches it. */
final class CallMarkerTest {

    @TempDir
    private Path directory;

    private CallMarker marker;

    @BeforeEach
    void createMarker() throws Exception {
        marker = new IdleInstance(directory, "plain", Duration.ZERO).instance().calls();
    }

    private CallMarker.Sample enter() {
        marker.onEnter(MachineCall.Kind.QUERY);
        CallMarker.Sample sample = marker.sample();
        assertThat(sample).isNotNull();
        return sample;
    }

    @Test
    void anAbandonedThreadUnwindsWhenItLeavesTheCall() {
        CallMarker.Sample call = enter();

        assertThat(marker.tryAbandon(call)).isTrue();
        assertThatThrownBy(marker::onExit).isInstanceOf(CallMarker.Abandoned.class);
    }

    @Test
    void aSampleOfAnEarlierCallCannotAbandonALaterOne() {
        CallMarker.Sample earlier = enter();
        marker.onExit();
        CallMarker.Sample later = enter();

        assertThat(marker.tryAbandon(earlier)).isFalse();
        assertThat(marker.isIn(later)).isTrue();
        marker.onExit();
        assertThat(marker.sample()).isNull();
    }

    @Test
    void unwindingEndsACallOnlyOnce() {
        enter();

        assertThat(marker.unwind()).isEqualTo(MachineCall.Kind.QUERY);
        assertThat(marker.unwind()).isEqualTo(MachineCall.Kind.CALL);
        assertThat(marker.sample()).isNull();
    }
}
