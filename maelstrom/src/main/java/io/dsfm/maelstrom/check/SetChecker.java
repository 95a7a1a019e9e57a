package io.dsfm.maelstrom.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a grow-only set ({@code g-set}, {@code broadcast}). A read must contain every element that was added or
 * observed before the read was invoked, and no element whose addition failed or had not yet begun. The history must
 * contain final reads.
 *
 * @param adds the function that adds an element: {@code add} or {@code broadcast}
 */
record SetChecker(String adds) implements Checker {

    @Override
    public Verdict check(List<HistoryEvent> history) {
        List<Operation> operations = Operation.of(history);
        Map<String, Operation> added = new HashMap<>();
        List<String> findings = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.is(adds)) {
                // If an element is added repeatedly, the first successful addition counts.
                added.merge(
                        operation.invoked().value().toString(), operation, (one, other) -> one.isOk() ? one : other);
            }
        }
        List<Operation> reads = Operation.successful(operations, "read");
        Map<String, Operation> observers = new HashMap<>();
        for (Operation read : reads) {
            read.value()
                    .forEach(element -> observers.merge(
                            element.toString(), read, (one, other) -> one.end() <= other.end() ? one : other));
        }
        for (Operation read : reads) {
            check(read, added, observers, findings);
        }
        if (reads.stream().noneMatch(Operation::isFinal) && findings.isEmpty()) {
            return Verdict.unknown("there is no final read");
        }
        return Verdict.of(findings);
    }

    /** Checks one read. {@code observers} maps each element to the earliest completed read that contained it. */
    private static void check(
            Operation read, Map<String, Operation> added, Map<String, Operation> observers, List<String> findings) {
        Set<String> seen = new HashSet<>();
        read.value().forEach(element -> {
            String text = element.toString();
            if (!seen.add(text)) {
                findings.add("duplicate: " + text + " appears twice in " + read);
            }
            Operation addition = added.get(text);
            if (addition == null || addition.start() > read.end()) {
                findings.add("phantom: " + text + " had not been added when it was read by " + read);
            } else if (addition.isFailed()) {
                findings.add("aborted: " + text + " was read although its addition failed: " + addition + ", " + read);
            }
        });
        added.forEach((text, addition) -> {
            if (seen.contains(text)) {
                return;
            }
            Operation observer = observers.get(text);
            if (addition.end() < read.start()) {
                findings.add((read.isFinal() ? "lost: " : "stale or lost: ") + addition + " is not in " + read);
            } else if (observer != null && observer.end() < read.start()) {
                findings.add("vanished: " + addition + " was seen by " + observer + " and is not in " + read);
            }
        });
    }
}
