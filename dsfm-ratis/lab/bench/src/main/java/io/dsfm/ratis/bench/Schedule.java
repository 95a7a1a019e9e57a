package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.load.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The loads to apply, and their duration.
 *
 * @param rounds repetitions of each load on each side, 1 to 100
 * @param roundTime duration of a round, 100 ms to 10 min
 * @param warmUp warm-up time of each side, 0 to 10 min
 * @param window requests in flight across all clients in the closed-loop test, 2 to {@link #WINDOW_MAX}
 * @param rates up to 12 open-loop rates, each 1 to 1,000,000 per second; ascending if {@code toSaturation} is set
 * @param toSaturation whether a side skips higher rates once it fails to sustain one
 * @param kills leader kills per side at the end of the run, 0 to 100
 */
public record Schedule(
        int rounds,
        Duration roundTime,
        Duration warmUp,
        int window,
        List<Integer> rates,
        boolean toSaturation,
        int kills) {

    public static final int WINDOW_MAX = RunningSystem.MAX_IN_FLIGHT;

    private static final int RATES_MAX = 12;
    private static final int FIRST_RATE = 500;
    private static final int LAST_RATE = 512_000;

    public Schedule {
        rates = List.copyOf(rates);
        OptionCheck.requireRange("rounds", rounds, 1, 100);
        OptionCheck.require(within(roundTime, Duration.ofMillis(100)), "seconds", seconds(roundTime), "0.1 to 600");
        OptionCheck.require(within(warmUp, Duration.ZERO), "warm-up", seconds(warmUp), "0 to 600");
        OptionCheck.requireRange("window", window, 2, WINDOW_MAX);
        OptionCheck.require(rates.size() <= RATES_MAX, "rates", rates, "at most " + RATES_MAX + " rates");
        OptionCheck.require(
                rates.stream().allMatch(rate -> rate >= 1 && rate <= 1_000_000), "rates", rates, "1 to 1000000");
        OptionCheck.require(rates.stream().distinct().count() == rates.size(), "rates", rates, "each rate once");
        OptionCheck.requireRange("kills", kills, 0, 100);
    }

    /** The rates used to find the saturation point, each double the previous one. */
    public static List<Integer> doublingRates() {
        return Stream.iterate(FIRST_RATE, rate -> rate <= LAST_RATE, rate -> 2 * rate)
                .toList();
    }

    /** The loads in the order they are applied. Each is one column of a report. */
    List<Load> loads() {
        List<Load> loads = new ArrayList<>();
        loads.add(new Load.Closed(1));
        loads.add(new Load.Closed(window));
        rates.forEach(rate -> loads.add(new Load.Open(rate)));
        return loads;
    }

    /** Requests per second during leader kills. */
    int killRate() {
        return rates.isEmpty() ? FIRST_RATE : rates.get(0);
    }

    private static boolean within(Duration time, Duration least) {
        return time.compareTo(least) >= 0 && time.compareTo(Duration.ofMinutes(10)) <= 0;
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }
}
