package io.dsfm.ratis.faults.random;

import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that each timer fires once, and that a private subscription skips none of its events.
 *
 * <p>Threading: any thread.
 */
final class Events {

    /** A timer is lost if this many results follow it. That is more than can be in flight, and takes far longer than its delay. */
    static final int TIMER_RESULTS_MAX = 300;

    private final BitSet streamed = new BitSet();

    /** The sequences of the inputs that have set a timer, and of the timers' events, both by the input's number. */
    private final Map<Long, Long> timersSet = new TreeMap<>();

    private final Map<Long, Set<Long>> timersFired = new TreeMap<>();
    private final BitSet withPrivateEvent = new BitSet();
    private final BitSet skippedByPrivateStream = new BitSet();

    synchronized void onTimerSet(long number, long sequence) {
        timersSet.put(number, sequence);
    }

    synchronized void onTimerFired(long number, long sequence) {
        timersFired.computeIfAbsent(number, unused -> new TreeSet<>()).add(sequence);
    }

    synchronized void onStreamed(long sequence) {
        streamed.set(Math.toIntExact(sequence));
    }

    synchronized void onPrivateEvent(long sequence) {
        withPrivateEvent.set(Math.toIntExact(sequence));
    }

    /** The private stream has delivered these two sequences in a row. */
    synchronized void onPrivateStream(long before, long sequence) {
        skippedByPrivateStream.set(Math.toIntExact(before + 1), Math.toIntExact(sequence));
    }

    /** Returns the last sequence up to this one that has a private event; 0 if there is none. */
    synchronized long lastPrivateThrough(long sequence) {
        return Math.max(0, withPrivateEvent.previousSetBit(Math.toIntExact(sequence)));
    }

    /** Holds only if no result was revoked or lost, and no timer was skipped. */
    synchronized Optional<String> violation() {
        for (Map.Entry<Long, Long> timer : timersSet.entrySet()) {
            Set<Long> firings = timersFired.getOrDefault(timer.getKey(), Set.of());
            long followed = streamed.nextClearBit(Math.toIntExact(timer.getValue())) - timer.getValue();
            if (firings.size() > 1 || (firings.isEmpty() && followed > TIMER_RESULTS_MAX)) {
                return Optional.of("a timer did not fire once: set=" + timer.getValue() + ", fired=" + firings);
            }
        }
        return withPrivateEvent.stream()
                .filter(skippedByPrivateStream::get)
                .mapToObj(sequence -> "a private subscriber missed its event: sequence=" + sequence)
                .findFirst();
    }
}
