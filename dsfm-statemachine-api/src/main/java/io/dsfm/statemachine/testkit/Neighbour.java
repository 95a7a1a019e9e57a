package io.dsfm.statemachine.testkit;

import java.util.List;

/**
 * A second instance that executes other inputs between the steps of a trace. Instances that run in lockstep write the same
 * values to a static field, and so agree even if their results depend on it. This instance overwrites those values.
 *
 * <p>It lags behind at half the speed, and is sometimes replaced, in case a constructor resets a field. Its actions depend
 * only on earlier steps, so a counterexample can be shrunk and replayed.
 */
final class Neighbour implements Trace.StepListener, AutoCloseable {

    private final Variant variant;
    private final List<Step> steps;
    private LogRunner log;
    /** Null until it is needed, and after it has failed. */
    private TestInstance instance;

    private Neighbour(Variant variant, List<Step> steps) {
        this.variant = variant;
        this.steps = steps;
    }

    /** Executes the steps on a new instance of a variant, beside a neighbour. */
    static Trace trace(Variant variant, List<Step> steps) {
        try (Neighbour neighbour = new Neighbour(variant, steps)) {
            return Trace.of(variant, steps, SafeText.of(variant.provider()), neighbour);
        }
    }

    @Override
    public void before(int index) {
        if (index == 0) {
            return;
        }
        if (instance == null || FirstRun.isSampled(index)) {
            close();
            instance = new TestInstance(variant, 0);
            log = new LogRunner(LogRunner.NO_REJECTIONS);
        }
        Step step = steps.get((index - 1) / 2);
        try {
            if (step instanceof Step.Logged logged) {
                log.run(logged, List.of(instance));
            } else if (step instanceof Step.Query query) {
                instance.query(query);
            }
        } catch (Mismatch e) {
            close(); // the test has not asked for this sequence of inputs, so only its side effects count
        }
    }

    @Override
    public void close() {
        if (instance != null) {
            instance.close();
            instance = null;
        }
    }
}
