package io.dsfm.maelstrom.check;

import io.dsfm.maelstrom.check.DependencyGraph.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks strict serializability of list-append transactions, in which each element is appended once. The longest read
 * of a key defines its version order, and every other read must be a prefix of it. The resulting dependencies and the
 * real-time order must not form a cycle.
 *
 * <p>Source: Kingsbury, Alvaro: Elle: Inferring Isolation Anomalies from Experimental Observations, 2020.
 */
final class ListAppendChecker {

    /** An external read: the list that a transaction saw, without its own appends. */
    private record Seen(Operation reader, List<String> elements) {
        int length() {
            return elements.size();
        }
    }

    private final List<String> findings = new ArrayList<>();
    private final DependencyGraph order = new DependencyGraph();
    /** Key to element to the appending transaction, including failed ones. */
    private final Map<String, Map<String, Operation>> writers = new HashMap<>();
    /**
     * Per key, the elements after which their transaction appended another element. Reading up to one of them is
     * G1b.
     */
    private final Map<String, Set<String>> intermediate = new HashMap<>();

    private final Map<String, List<Seen>> reads = new LinkedHashMap<>();
    private final Set<Operation> seenWriters = new HashSet<>();

    /** Call once. */
    Verdict check(List<Operation> operations) {
        operations.forEach(this::recordAppends);
        operations.stream().filter(Operation::isOk).forEach(this::recordReads);
        reads.forEach(this::orderVersions);
        findings.addAll(order.cycles());
        return Verdict.of(findings);
    }

    private void recordAppends(Operation operation) {
        Map<String, String> last = new HashMap<>();
        for (MicroOp step : MicroOp.of(operation)) {
            if (step.isRead()) {
                continue;
            }
            String element = step.value().toString();
            Operation other =
                    writers.computeIfAbsent(step.key(), key -> new HashMap<>()).put(element, operation);
            if (other != null) {
                throw new IllegalArgumentException(
                        "the workload appended an element twice: key=" + step.key() + ", element=" + element);
            }
            String before = last.put(step.key(), element);
            if (before != null) {
                intermediate.computeIfAbsent(step.key(), key -> new HashSet<>()).add(before);
            }
        }
        if (!operation.isFailed()) {
            order.add(operation);
        }
    }

    private void recordReads(Operation operation) {
        Map<String, List<String>> own = new HashMap<>();
        Map<String, List<String>> known = new HashMap<>();
        for (MicroOp step : MicroOp.of(operation)) {
            if (!step.isRead()) {
                own.computeIfAbsent(step.key(), key -> new ArrayList<>())
                        .add(step.value().toString());
                continue;
            }
            List<String> elements = step.elements();
            List<String> appended = own.getOrDefault(step.key(), List.of());
            int others = elements.size() - appended.size();
            if (others < 0 || !elements.subList(others, elements.size()).equals(appended)) {
                findings.add(
                        "internal: a transaction does not see its own appends to key " + step.key() + ": " + operation);
                continue;
            }
            List<String> seen = List.copyOf(elements.subList(0, others));
            List<String> before = known.putIfAbsent(step.key(), seen);
            if (before != null && !before.equals(seen)) {
                findings.add("internal: a transaction sees key " + step.key() + " in two states: " + operation);
            } else if (before == null) {
                checkElements(operation, step.key(), seen);
                reads.computeIfAbsent(step.key(), key -> new ArrayList<>()).add(new Seen(operation, seen));
            }
        }
    }

    private void checkElements(Operation reader, String key, List<String> seen) {
        if (new HashSet<>(seen).size() < seen.size()) {
            findings.add("duplicate: an element appears twice in key " + key + ": " + reader);
        }
        for (String element : seen) {
            Operation writer = writer(key, element);
            if (writer == null) {
                findings.add("phantom: " + element + " was never appended to key " + key + ": " + reader);
                continue;
            }
            seenWriters.add(writer);
            if (writer.isFailed()) {
                findings.add("G1a: " + reader + " read " + element + " of key " + key + " from a failed transaction: "
                        + writer);
            }
        }
        if (seen.isEmpty()) {
            return;
        }
        String last = seen.get(seen.size() - 1);
        if (intermediate.getOrDefault(key, Set.of()).contains(last)) {
            findings.add("G1b: " + reader + " read an intermediate state of key " + key + " from " + writer(key, last));
        }
    }

    private @Nullable Operation writer(String key, String element) {
        return writers.getOrDefault(key, Map.of()).get(element);
    }

    private void orderVersions(String key, List<Seen> seen) {
        Seen longest = Collections.max(seen, Comparator.comparingInt(Seen::length));
        List<String> versions = longest.elements();
        for (Seen next : seen) {
            if (!versions.subList(0, next.length()).equals(next.elements())) {
                findings.add("incompatible order of key " + key + ": " + next.reader() + " and " + longest.reader());
                return;
            }
        }
        for (int i = 1; i < versions.size(); i++) {
            precedes(writer(key, versions.get(i - 1)), Reason.WRITE_WRITE, key, versions.get(i));
        }
        // Appends that no read observed come after the longest read.
        List<String> unseen = writers.getOrDefault(key, Map.of()).entrySet().stream()
                .filter(entry -> isCommitted(entry.getValue()) && !versions.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        for (Seen next : seen) {
            if (next.length() > 0) {
                String last = versions.get(next.length() - 1);
                order.add(writer(key, last), next.reader(), Reason.WRITE_READ, last + " of key " + key);
            }
            List<String> missed = next.length() < versions.size() ? List.of(versions.get(next.length())) : unseen;
            missed.forEach(element -> precedes(next.reader(), Reason.READ_WRITE, key, element));
        }
    }

    /** Orders a transaction before the writer of an element. */
    private void precedes(@Nullable Operation before, Reason reason, String key, String element) {
        order.add(before, writer(key, element), reason, element + " of key " + key);
    }

    /** Whether the transaction succeeded, or must have committed because one of its appends was read. */
    private boolean isCommitted(Operation operation) {
        return operation.isOk() || seenWriters.contains(operation);
    }
}
