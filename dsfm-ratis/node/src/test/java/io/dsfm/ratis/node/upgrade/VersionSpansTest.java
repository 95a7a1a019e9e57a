package io.dsfm.ratis.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Which version a node attributes to which entries. */
final class VersionSpansTest {

    private VersionSpans spans = new VersionSpans(List.of(), 1);

    private void apply(long index, Input... inputs) {
        byte[] entry = InputBatch.of(1, index, 0, List.of(inputs), new byte[0]).bytes();
        spans.onApplied(index, InputBatchCodec.versionMarker(ByteBuffer.wrap(entry)));
    }

    private void activate(long index, int from, int to, int outcome) {
        apply(index, new Input.Activate(from, to));
        apply(index + 1, new Input.Running(outcome), new Input.FireTimers(1));
    }

    private void restart() {
        spans = new VersionSpans(spans.describe().getSpansList(), 1);
    }

    private String described() {
        return spans.describe().getSpansList().stream()
                .map(span -> span.getFirstIndex() + ":" + span.getVersion())
                .collect(Collectors.joining(
                        " ", "", " through " + spans.describe().getThroughIndex()));
    }

    @Test
    void followsActivationsRefusalsAndRollbacks() {
        apply(1, new Input.Running(1));
        activate(10, 1, 2, 2);
        activate(20, 2, 3, 2);
        activate(30, 2, 1, 1);
        apply(40, new Input.Running(1));
        apply(41, new Input.FireTimers(1));

        assertThat(described()).isEqualTo("0:1 10:0 11:2 20:0 21:2 30:0 31:1 through 41");
        assertThat(spans.executed()).containsOnly(1, 2);
        assertThat(spans.after(30)).containsOnly(1);
    }

    @Test
    void theFirstMarkerNamesTheVersionWithWhichTheLogBegan() {
        apply(1, new Input.FireTimers(1));
        activate(5, 4, 1, 1);

        assertThat(described()).isEqualTo("0:4 5:0 6:1 through 6");
    }

    @Test
    void aRestartKeepsWhatPrecedesTheSnapshotAndLearnsTheRestAgain() {
        activate(10, 1, 2, 2);
        activate(20, 2, 3, 3);

        restart();
        spans.onSnapshot(15, 2);

        assertThat(described()).isEqualTo("0:1 10:0 11:2 through 15");
    }

    @Test
    void claimsNothingAboutEntriesThatItHasNotSeen() {
        spans.onSnapshot(5, 1);
        apply(6, new Input.FireTimers(1));
        spans.onSnapshot(50, 1); // from the leader, with any number of activations in between
        assertThat(described()).isEqualTo("6:1 7:0 51:1 through 50");

        restart();
        spans.onSnapshot(70, 2); // the activation was not stored
        assertThat(described()).isEqualTo("6:1 7:0 51:0 71:2 through 70");
    }
}
