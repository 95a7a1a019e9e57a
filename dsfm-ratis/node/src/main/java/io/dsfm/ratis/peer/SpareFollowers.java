package io.dsfm.ratis.peer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The followers that no result waits for: of three nodes, the leader and one other are a majority. Spare ones get new entries a pause
 * later, all of that time at once, which leaves the processors to those that are awaited.
 *
 * <p>An awaited follower that takes clearly longer than a spare one changes places with it. What counts is the time from the sending
 * of an entry until the follower says that it holds it as results need it: on disk, or executed.
 *
 * <p>Threading: any thread.
 *
 * <p>Invariant: nothing is held back for longer than the pause, whoever is spare.
 */
public final class SpareFollowers {

    /** A result that waits for a follower at a standstill is late by this much. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(2);

    /** Every follower gets everything at once. */
    public static final SpareFollowers NONE = new SpareFollowers(Duration.ZERO, System::nanoTime);

    private static final int SLOWER_TIMES = 2;
    private static final long SLOWER_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final long pauseNanos;
    private final LongSupplier nanoClock;
    private final Map<String, ResponseTime> times = new ConcurrentHashMap<>();
    private volatile Set<String> spares = Set.of();
    /** Those that are not spare, while others are. */
    private List<String> awaited = List.of();

    /** @param pause for how long entries for spare followers are held back, if that is not too long; zero if nobody is to be spare */
    SpareFollowers(Duration pause, LongSupplier nanoClock) {
        this.pauseNanos = Math.min(pause.toNanos(), PAUSE_MAX.toNanos());
        this.nanoClock = nanoClock;
    }

    /** Whether anybody may be spare. */
    public boolean isUsed() {
        return pauseNanos > 0;
    }

    long pauseNanos() {
        return pauseNanos;
    }

    /** Whether some follower is spare now. */
    public boolean isAnySpare() {
        return !spares.isEmpty();
    }

    /** Whether new entries for a follower are held back for the pause. */
    public boolean isSpare(String follower) {
        return spares.contains(follower);
    }

    /**
     * Decides anew which followers are spare.
     *
     * @param fit followers that would be elected if this leader ended, those to prefer first
     * @param needed how many of them are a majority with the leader
     * @return the one to which entries go first; empty if all get them at once
     */
    public synchronized Optional<String> choose(List<String> fit, int needed) {
        if (!isUsed() || fit.size() <= needed) {
            awaitAll();
            return Optional.empty();
        }
        List<String> chosen = new ArrayList<>(awaited);
        chosen.retainAll(fit);
        fit.stream().filter(follower -> !awaited.contains(follower)).forEach(chosen::add);
        String slowest = chosen.subList(0, needed).stream()
                .max(Comparator.comparingLong(this::meanNanos))
                .orElseThrow();
        chosen.subList(needed, chosen.size()).stream()
                .filter(other -> isClearlyQuicker(other, slowest))
                .min(Comparator.comparingLong(this::meanNanos))
                .ifPresent(quicker -> {
                    int place = chosen.indexOf(slowest);
                    chosen.set(chosen.indexOf(quicker), slowest);
                    chosen.set(place, quicker);
                });
        awaited = List.copyOf(chosen.subList(0, needed));
        spares = Set.copyOf(chosen.subList(needed, chosen.size()));
        return Optional.of(awaited.get(0));
    }

    /** Until the next choice, every follower gets everything at once. */
    public synchronized void awaitAll() {
        awaited = List.of();
        spares = Set.of();
    }

    /** This node does not lead: by the time it does, followers may take another time, and the log may be another one. */
    public void forget() {
        times.clear();
        awaitAll();
    }

    /** The link to a follower is lost: what it was like says nothing of what it will be. */
    public void onLost(String follower) {
        times.remove(follower);
        if (!isSpare(follower)) {
            awaitAll();
        }
    }

    /** Entries up to this index, inclusive, are on their way to a follower. */
    void onSending(String follower, long lastIndex) {
        if (isUsed()) {
            times.computeIfAbsent(follower, unknown -> new ResponseTime()).onSending(lastIndex, nanoClock.getAsLong());
        }
    }

    /** A follower holds the entries up to this index, inclusive, as results need them. */
    public void onHeld(String follower, long index) {
        ResponseTime time = times.get(follower);
        if (time != null) {
            time.onHeld(index, nanoClock.getAsLong());
        }
    }

    private long meanNanos(String follower) {
        ResponseTime time = times.get(follower);
        return time == null ? ResponseTime.UNKNOWN : time.meanNanos();
    }

    private boolean isClearlyQuicker(String follower, String other) {
        long nanos = meanNanos(follower);
        return nanos != ResponseTime.UNKNOWN && SLOWER_TIMES * nanos + SLOWER_NANOS < meanNanos(other);
    }
}
