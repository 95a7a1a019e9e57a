package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    private long syncNanos;
    private final Pipeline pipeline = new Pipeline(3, new ByteWindow(() -> syncNanos));
    private long index;
    private long nanos = -5 * MILLISECOND;

    @Test
    void aReleaseMakesRoomAtTheLimit() {
        append();
        append();
        assertThat(pipeline.isFull()).isFalse();
        append();
        pipeline.onReleased(0, nanos);
        assertThat(pipeline.isFull()).isTrue();
        pipeline.onReleased(1, nanos);
        assertThat(pipeline.isFull()).isFalse();
    }

    @Test
    void entriesOfAnEarlierTermTakeNoRoom() {
        index = 500;
        append();
        append();
        append();
        pipeline.onTerm(1);
        assertThat(pipeline.isFull()).isTrue();
        pipeline.onTerm(3);
        assertThat(pipeline.isFull()).isFalse();
    }

    @Test
    void aDistantMajorityGetsEveryInputAtOnce() {
        replicate(100, 15 * MILLISECOND);
        replicate(100, 25 * MILLISECOND);
        append();
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void oneSlowEntryIsNoCongestion() {
        replicate(100, MILLISECOND);
        replicate(1, 5 * MILLISECOND);
        append();
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void duringCongestionASmallEntryWaitsUntilNothingIsInFlight() {
        congest();
        assertThat(holdsBackOneInput()).isFalse();
        append();
        assertThat(holdsBackOneInput()).isTrue();
        pipeline.onReleased(index, nanos + 3 * MILLISECOND);
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void duringCongestionEachFurtherEntryMustBeLarger() {
        congest();
        for (int inFlight = 1; inFlight <= 2; inFlight++) {
            append();
            int inputs = inFlight * Pipeline.WORTHWHILE_INPUTS;
            int bytes = inFlight * Pipeline.WORTHWHILE_BYTES;
            assertThat(pipeline.holdsBack(inputs - 1, bytes - 1, nanos)).isTrue();
            assertThat(pipeline.holdsBack(inputs, 1, nanos)).isFalse();
            assertThat(pipeline.holdsBack(1, bytes, nanos)).isFalse();
        }
    }

    @Test
    void aStuckEntryHoldsNothingBack() {
        congest();
        append();
        nanos += Pipeline.HOLD_NANOS;
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void congestionEndsWhenLatencyFalls() {
        congest();
        replicate(20, MILLISECOND);
        append();
        assertThat(holdsBackOneInput()).isFalse();
    }

    /** As when the nearest follower fails. */
    @Test
    void aLastingRiseBecomesTheNewMinimum() {
        congest();
        replicate((int) (2 * Congestion.PERIOD_NANOS / (10 * MILLISECOND)), 10 * MILLISECOND);
        append();
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void theMinimumExpiresWhileTheGroupIsIdle() {
        replicate(1, MILLISECOND);
        nanos += 2 * Congestion.PERIOD_NANOS;
        replicate(20, 10 * MILLISECOND);
        append();
        assertThat(holdsBackOneInput()).isFalse();
    }

    @Test
    void aSlowLinkGetsTheBytesOfOnePeriod() {
        IntStream.range(0, 20).forEach(i -> replicateMegabyte(1_000));

        assertThat(pipeline.slowLinkBytes(nanos)).isCloseTo(500_000, withinPercentage(1));
        pipeline.add(new EntryId(1, ++index), 600_000, true, nanos);
        assertThat(pipeline.isFull()).isTrue();
        assertThat(pipeline.slowLinkBytes(nanos + ByteWindow.SLOW_NANOS)).isInfinite();
    }

    @Test
    void aFastLinkOpensTheWindowWithEachEntry() {
        IntStream.range(0, 4).forEach(i -> replicateMegabyte(5));
        pipeline.add(new EntryId(1, ++index), 2_000_000, true, nanos);

        assertThat(pipeline.isFull()).isFalse();
        assertThat(pipeline.slowLinkBytes(nanos)).isInfinite();
    }

    @Test
    void aSlowDiskOrAPauseIsNoSlowLink() {
        IntStream.range(0, 3).forEach(i -> pipeline.add(new EntryId(1, ++index), 1_000_000, true, nanos));
        nanos += 5_000 * MILLISECOND;
        pipeline.onReleased(index, nanos);
        assertThat(pipeline.slowLinkBytes(nanos)).isInfinite();

        syncNanos = 1_000 * MILLISECOND;
        IntStream.range(0, 20).forEach(i -> replicateMegabyte(2_000));

        assertThat(pipeline.slowLinkBytes(nanos)).isInfinite();
    }

    @Test
    void idleTimeDoesNotCloseTheWindow() {
        for (int i = 0; i < 4; i++) {
            replicateMegabyte(5);
            nanos += 60_000 * MILLISECOND;
        }
        pipeline.add(new EntryId(1, ++index), 2_000_000, true, nanos);

        assertThat(pipeline.isFull()).isFalse();
    }

    private void replicateMegabyte(long millis) {
        pipeline.add(new EntryId(1, ++index), 1_000_000, true, nanos);
        nanos += millis * MILLISECOND;
        pipeline.onReleased(index, nanos);
    }

    private void congest() {
        replicate(1, MILLISECOND);
        replicate(20, 3 * MILLISECOND);
    }

    private void replicate(int entries, long latencyNanos) {
        for (int i = 0; i < entries; i++) {
            append();
            nanos += latencyNanos;
            pipeline.onReleased(index, nanos);
        }
    }

    private void append() {
        pipeline.add(new EntryId(1, ++index), 100, true, nanos);
    }

    private boolean holdsBackOneInput() {
        return pipeline.holdsBack(1, 64, nanos);
    }
}
