package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.flow.AllCommandsFlow;
import io.dsfm.sample.matching.flow.TimedInput;
import io.dsfm.sample.matching.harness.Differential;
import io.dsfm.sample.matching.harness.Variants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the variants and the oracle while every stretch of a flow is executed, rolled back and executed again;
 * {@code -Ddsfm.seed=...} makes it another flow.
 */
@Tag("slow")
class RollbackDifferentialTest {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final String REPEAT = "mvn -pl sample-matching-engine -am test -Dtest=RollbackDifferentialTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Ddsfm.seed=" + SEED;
    private static final int LATEST = MatchingApplication.SPECIFICATION_VERSION;
    private static final int MAX_STRETCH = 100;

    private final Random random = new Random(SEED);
    private final AllCommandsFlow flow = AllCommandsFlow.withCallers(SEED, Long.MAX_VALUE);
    private final Differential differential = new Differential(Variants.withOracle(), Long.MAX_VALUE, () -> {}, REPEAT);

    @Test
    void anActivationIsUndoneWithItsInputsAndKeepsTheEarlierOrders() throws IOException {
        for (int version = MatchingApplication.MIN_SPECIFICATION_VERSION; version <= LATEST; version++) {
            differential.activate(version);
            for (int stretch = 0; stretch < 40; stretch++) {
                runTwice();
            }
        }
    }

    @Test
    void aMassCancelIsRolledBackAndRestoredWhileItIsReported() throws IOException {
        int whileReporting = 0;
        for (int massCancel = 0; massCancel < 2; massCancel++) {
            runTwice();
            flow.planLongMassCancel();
            for (int stretch = 0; stretch < 100 && !isReporting(); stretch++) {
                runTwice();
            }
            for (; isReporting(); whileReporting++) {
                runTwice();
            }
        }
        assertThat(whileReporting).as("stretches that began during the reports").isGreaterThan(10);
    }

    /** The first run is under the latest version, and the second under the version that was active before. */
    private void runTwice() throws IOException {
        Differential.Mark mark = differential.mark();
        differential.activate(LATEST);
        List<TimedInput> stretch = new ArrayList<>();
        int length = 1 + random.nextInt(MAX_STRETCH);
        do {
            TimedInput input = Objects.requireNonNull(flow.next());
            stretch.add(input);
            execute(input);
        } while (stretch.size() < length && !isReporting());
        differential.rollBack(mark);
        for (TimedInput input : stretch) {
            execute(input);
        }
        if (random.nextInt(4) == 0) {
            differential.compareQueries();
            differential.exchangeSnapshots();
        }
    }

    /** Fires at most one timer, so that inputs come between the reporting steps. */
    private void execute(TimedInput input) throws IOException {
        if (input.firesTimers()) {
            differential.tryFire(input.nowNanos());
        }
        differential.execute(input);
    }

    private boolean isReporting() {
        return differential.engines().get(0).hasTimer(Venue.REPORTING_TIMER_ID);
    }
}
