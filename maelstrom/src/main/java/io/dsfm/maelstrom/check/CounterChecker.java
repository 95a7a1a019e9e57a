package io.dsfm.maelstrom.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks {@code g-counter} and {@code pn-counter}. A read must lie within the bounds set by completed and concurrent
 * additions. A final read must equal the sum of all successful additions and some subset of the indeterminate ones.
 * Reads of a grow-only counter must never decrease.
 *
 * @param isGrowing true for {@code g-counter}
 */
record CounterChecker(boolean isGrowing) implements Checker {

    private static final int MAX_SUMS = 1_000_000;

    @Override
    public Verdict check(List<HistoryEvent> history) {
        List<Operation> operations = Operation.of(history);
        List<Operation> additions = Operation.possible(operations, "add");
        List<Operation> reads = Operation.successful(operations, "read");
        List<String> findings = new ArrayList<>();
        for (Operation read : reads) {
            if (!read.value().isIntegralNumber() || !read.value().canConvertToLong()) {
                findings.add("not an integer: " + read);
            }
        }
        if (!findings.isEmpty()) {
            return Verdict.of(findings);
        }
        if (isGrowing) {
            findDecreases(reads, findings);
        }
        for (Operation read : reads) {
            long least = 0;
            long most = 0;
            for (Operation addition : additions) {
                long delta = addition.invoked().value().asLong();
                boolean isDone = addition.end() < read.start();
                boolean isBegun = addition.start() < read.end();
                least += isDone || (isBegun && delta < 0) ? delta : 0;
                most += isDone || (isBegun && delta > 0) ? delta : 0;
            }
            long value = read.value().asLong();
            if (value < least || value > most) {
                findings.add("out of bounds: " + read + ", possible: " + least + " to " + most);
            }
        }
        if (!findings.isEmpty()) {
            return Verdict.of(findings);
        }
        if (reads.stream().noneMatch(Operation::isFinal)) {
            return Verdict.unknown("there is no final read");
        }
        Set<Long> sums = possibleSums(additions);
        if (sums.size() > MAX_SUMS) {
            return Verdict.unknown("more than " + MAX_SUMS + " sums are possible");
        }
        reads.stream()
                .filter(read -> read.isFinal() && !sums.contains(read.value().asLong()))
                .forEach(read -> findings.add("not a possible sum: " + read));
        return Verdict.of(findings);
    }

    private static void findDecreases(List<Operation> reads, List<String> findings) {
        List<Operation> byEnd = new ArrayList<>(reads);
        byEnd.sort(Comparator.comparingLong(Operation::end));
        int ended = 0;
        Operation highest = null;
        for (Operation read : reads) { // in invocation order
            for (; byEnd.get(ended).end() < read.start(); ended++) {
                Operation before = byEnd.get(ended);
                if (highest == null || before.value().asLong() > highest.value().asLong()) {
                    highest = before;
                }
            }
            if (highest != null && read.value().asLong() < highest.value().asLong()) {
                findings.add("decreased: " + highest + " and then " + read);
            }
        }
    }

    /** The possible final values. Stops early once there are more than {@link #MAX_SUMS}. */
    private static Set<Long> possibleSums(List<Operation> additions) {
        Set<Long> sums = new HashSet<>(Set.of(0L));
        for (Operation addition : additions) {
            long delta = addition.invoked().value().asLong();
            Set<Long> next = new HashSet<>();
            for (long sum : sums) {
                next.add(sum + delta);
                if (!addition.isOk()) {
                    next.add(sum);
                }
            }
            sums = next;
            if (sums.size() > MAX_SUMS) {
                return sums;
            }
        }
        return sums;
    }
}
