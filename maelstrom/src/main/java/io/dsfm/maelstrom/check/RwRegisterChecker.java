package io.dsfm.maelstrom.check;

import io.dsfm.maelstrom.check.DependencyGraph.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks strict serializability of register transactions, in which each value is written once per key. The version
 * order is inferred partially: a write follows the initial value, the value that its transaction read, and every write
 * that completed before it was invoked.
 *
 * <p>Cycles that depend on any other version ordering are not detected.
 */
final class RwRegisterChecker {

    private static final String NOTHING = "null";

    private final List<String> findings = new ArrayList<>();
    private final DependencyGraph order = new DependencyGraph();
    /**
     * Key to value to the transaction that wrote the value as its last write to that key, including failed
     * transactions.
     */
    private final Map<String, Map<String, Operation>> writers = new HashMap<>();

    private final Map<String, Set<String>> intermediate = new HashMap<>();
    private final Map<String, Map<String, List<Operation>>> readers = new LinkedHashMap<>();
    /** Key to value to the values known to follow it. */
    private final Map<String, Map<String, Set<String>>> next = new HashMap<>();

    /** Call once. */
    Verdict check(List<Operation> operations) {
        operations.forEach(this::recordWrites);
        operations.stream().filter(Operation::isOk).forEach(this::recordReads);
        writers.forEach(this::orderInTime);
        readers.forEach(this::orderVersions);
        findings.addAll(order.cycles());
        return Verdict.of(findings);
    }

    private void recordWrites(Operation operation) {
        Map<String, String> last = new HashMap<>();
        for (MicroOp step : MicroOp.of(operation)) {
            if (!step.isRead()) {
                String before = last.put(step.key(), step.value().toString());
                if (before != null) {
                    intermediate
                            .computeIfAbsent(step.key(), key -> new HashSet<>())
                            .add(before);
                }
            }
        }
        last.forEach((key, value) ->
                writers.computeIfAbsent(key, unused -> new LinkedHashMap<>()).put(value, operation));
        if (!operation.isFailed()) {
            order.add(operation);
        }
    }

    private void recordReads(Operation operation) {
        Map<String, String> known = new HashMap<>();
        Map<String, String> seen = new HashMap<>();
        Map<String, String> written = new HashMap<>();
        for (MicroOp step : MicroOp.of(operation)) {
            String value = step.value().toString();
            if (!step.isRead()) {
                known.put(step.key(), value);
                written.put(step.key(), value);
                continue;
            }
            String before = known.put(step.key(), value);
            if (before != null && !before.equals(value)) {
                findings.add("internal: a transaction contradicts its own earlier read or write of key " + step.key()
                        + ": " + operation);
            } else if (before == null) {
                seen.put(step.key(), value);
                checkValue(operation, step.key(), value);
                readers.computeIfAbsent(step.key(), key -> new LinkedHashMap<>())
                        .computeIfAbsent(value, unused -> new ArrayList<>())
                        .add(operation);
            }
        }
        written.forEach((key, value) -> {
            String before = seen.get(key);
            if (before != null) {
                follows(key, before, value);
            }
        });
    }

    private void follows(String key, String before, String after) {
        next.computeIfAbsent(key, unused -> new HashMap<>())
                .computeIfAbsent(before, unused -> new HashSet<>())
                .add(after);
    }

    private void checkValue(Operation reader, String key, String value) {
        if (value.equals(NOTHING)) {
            return;
        }
        if (intermediate.getOrDefault(key, Set.of()).contains(value)) {
            findings.add("G1b: " + reader + " read " + value + " of key " + key
                    + ", which was overwritten by its own transaction");
            return;
        }
        Operation writer = writer(key, value);
        if (writer == null) {
            findings.add("phantom: " + value + " was never written to key " + key + ": " + reader);
        } else if (writer.isFailed()) {
            findings.add(
                    "G1a: " + reader + " read " + value + " of key " + key + " from a failed transaction: " + writer);
        }
    }

    private @Nullable Operation writer(String key, String value) {
        return writers.getOrDefault(key, Map.of()).get(value);
    }

    private void orderInTime(String key, Map<String, Operation> written) {
        List<Map.Entry<String, Operation>> done = new ArrayList<>();
        for (Map.Entry<String, Operation> entry : written.entrySet()) {
            Operation operation = entry.getValue();
            if (operation.isFailed()) {
                continue;
            }
            follows(key, NOTHING, entry.getKey());
            // The latest completed write and those concurrent with it imply all other edges.
            long latestStart = done.stream()
                    .filter(other -> other.getValue().end() < operation.start())
                    .mapToLong(other -> other.getValue().start())
                    .max()
                    .orElse(-1);
            for (Map.Entry<String, Operation> other : done) {
                long end = other.getValue().end();
                if (end < operation.start() && end > latestStart) {
                    follows(key, other.getKey(), entry.getKey());
                }
            }
            done.add(entry);
        }
    }

    private void orderVersions(String key, Map<String, List<Operation>> byValue) {
        Map<String, Set<String>> after = next.getOrDefault(key, Map.of());
        byValue.forEach((value, seenBy) -> {
            Operation writer = writer(key, value);
            for (Operation reader : seenBy) {
                order.add(writer, reader, Reason.WRITE_READ, value + " of key " + key);
                for (String later : after.getOrDefault(value, Set.of())) {
                    Operation overwriter = writer(key, later);
                    // An indeterminate transaction must have committed if its write was read.
                    boolean isCommitted = overwriter != null && (overwriter.isOk() || byValue.containsKey(later));
                    if (isCommitted) {
                        order.add(reader, overwriter, Reason.READ_WRITE, later + " of key " + key);
                    }
                }
            }
        });
    }
}
