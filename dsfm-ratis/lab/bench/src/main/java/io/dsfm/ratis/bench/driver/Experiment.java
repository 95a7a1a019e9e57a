package io.dsfm.ratis.bench.driver;

import java.util.concurrent.Callable;

/**
 * One setup under one load, which takes a turn in each of the {@link Rounds}.
 *
 * @param turn measures it once
 */
public record Experiment(String setup, String measurement, Callable<Figures> turn) {}
