package io.dsfm.export.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Sink;
import io.dsfm.ratis.stream.StreamResult;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which new exporter may take a mirror's lease. */
@Timeout(120)
final class LeaseKeeperTest {

    private final CountDownLatch taken = new CountDownLatch(1);

    @Test
    void aRestoreDrillDoesNotDisplaceTheActiveExporter() {
        assertThat(run("original", true).failure()).hasMessageContaining("whose exporter is still active");
        assertThat(taken.getCount()).isOne();
    }

    @Test
    void aRestoredGroupTakesAFreeLease() {
        assertThat(run("", true).failure()).isNull();
        assertThat(taken.getCount()).isZero();
    }

    @Test
    void theSameGroupDisplacesTheActiveExporter() {
        assertThat(run("original", false).failure()).isNull();
        assertThat(taken.getCount()).isZero();
    }

    /** Runs a keeper until it fails or takes the lease. */
    private LeaseKeeper run(String holder, boolean isRestored) {
        MirrorProgress group = new MirrorProgress("");
        group.onHead(1, MirrorProgress.nowMillis());
        group.onCompared(isRestored);
        group.onPosition(1);
        LeaseKeeper keeper = new LeaseKeeper(new RenewedLease(holder), "new", List.of(group), taken, 0);
        keeper.run();
        return keeper;
    }

    /** Its holder renews it before every read, so it does not expire on a slow machine. */
    private final class RenewedLease implements Sink {

        private final String holder;
        private long revision;

        RenewedLease(String holder) {
            this.holder = holder;
        }

        @Override
        public Checkpoint read() {
            return new Checkpoint(null, holder, ++revision);
        }

        @Override
        public Checkpoint fence() {
            taken.countDown();
            return read();
        }

        @Override
        public void write(List<StreamResult> results, Checkpoint checkpoint) {}

        @Override
        public void disconnect() {}
    }
}
