package io.dsfm.ratis.faults.random;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that each timer fires once and in its turn, and that a private subscription skips none of its events.
 *
 * <p>Threading: any thread.
 */
final class Events {

    /** An input that sets a timer, with the deadline, or a timer's event, with its timestamp. */
    private record Moment(long sequence, long nanos) {}

    private final BitSet streamed = new BitSet();

    /** The inputs that have set a timer, and the timers' events, both by the input's number. */
    private final Map<Long, Moment> timersSet = new TreeMap<>();

    private final Map<Long, Set<Moment>> timersFired = new TreeMap<>();
    private final BitSet withPrivateEvent = new BitSet();
    private final BitSet skippedByPrivateStream = new BitSet();

    synchronized void onTimerSet(long number, long sequence, long deadlineNanos) {
        timersSet.put(number, new Moment(sequence, deadlineNanos));
    }

    synchronized void onTimerFired(long number, long sequence, long timestampNanos) {
        timersFired.computeIfAbsent(number, unused -> new HashSet<>()).add(new Moment(sequence, timestampNanos));
    }

    synchronized boolean hasFired(long number) {
        return timersFired.containsKey(number);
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
        for (Map.Entry<Long, Moment> timer : timersSet.entrySet()) {
            Moment set = timer.getValue();
            Set<Moment> firings = timersFired.getOrDefault(timer.getKey(), Set.of());
            if (firings.size() > 1 || (firings.isEmpty() && isPassedOver(set))) {
                return Optional.of("a timer did not fire once: set=" + set + ", fired=" + firings);
            }
            if (firings.stream().anyMatch(firing -> firing.nanos() < set.nanos())) {
                return Optional.of("a timer fired early: set=" + set + ", fired=" + firings);
            }
        }
        return withPrivateEvent.stream()
                .filter(skippedByPrivateStream::get)
                .mapToObj(sequence -> "a private subscriber missed its event: sequence=" + sequence)
                .findFirst();
    }

    /** Whether the streams have shown every result from a timer's input to the event of one with a later deadline. */
    private boolean isPassedOver(Moment set) {
        int gap = streamed.nextClearBit(Math.toIntExact(set.sequence()));
        return timersSet.entrySet().stream()
                .filter(other -> other.getValue().nanos() > set.nanos())
                .flatMap(other -> timersFired.getOrDefault(other.getKey(), Set.of()).stream())
                .anyMatch(firing -> firing.sequence() > set.sequence() && firing.sequence() < gap);
    }
}
