package io.dsfm.ratis.bench.driver;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Lets the experiments of a comparison take turns, so that the machine's drift affects all alike.
 *
 * @param isReversing whether the order reverses after each round
 */
public record Rounds(int count, boolean isReversing) {

    /** Measures one experiment once. Rounds count from 1. */
    @FunctionalInterface
    public interface Turn<C, E extends Exception> {
        void take(C experiment, int round) throws E;
    }

    public static Rounds of(int count) {
        return new Rounds(count, false);
    }

    public Rounds reversing() {
        return new Rounds(count, true);
    }

    public <C, E extends Exception> void run(List<C> experiments, Turn<C, E> turn) throws E {
        List<C> order = new ArrayList<>(experiments);
        for (int round = 1; round <= count; round++) {
            for (C experiment : order) {
                turn.take(experiment, round);
            }
            if (isReversing) {
                Collections.reverse(order);
            }
        }
    }

    /** Runs the rounds, and records every turn. */
    public void record(List<Experiment> experiments, Recorder recorder) throws Exception {
        run(experiments, (experiment, round) -> {
            Figures figures = experiment.turn().call().add("round", round);
            recorder.record(experiment.setup(), experiment.measurement(), figures);
        });
    }
}
