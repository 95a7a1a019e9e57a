package io.dsfm.maelstrom.check;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the linearizability of each register independently: every read, write and compare-and-set must appear to take
 * effect atomically between its invocation and its completion.
 *
 * <p>Source: Wing, Gong: Testing and Verifying Concurrent Objects, 1993; Lowe: Testing for Linearizability, 2017.
 *
 * @param maxStates the verdict is unknown if a key needs more states
 */
record RegisterChecker(int maxStates) implements Checker {

    @Override
    public Verdict check(List<HistoryEvent> history) {
        Map<String, List<Operation>> keys = new LinkedHashMap<>();
        for (Operation operation : Operation.of(history)) {
            boolean isOpenRead = operation.is("read") && !operation.isOk();
            if (!operation.isFailed() && !isOpenRead) {
                keys.computeIfAbsent(operation.value().get(0).toString(), key -> new ArrayList<>())
                        .add(operation);
            }
        }
        List<String> findings = new ArrayList<>();
        keys.forEach((key, operations) -> findPhantoms(key, operations, findings));
        List<String> unknown = new ArrayList<>();
        keys.forEach((key, operations) -> {
            Linearization search = new Linearization(steps(operations), maxStates);
            switch (search.run()) {
                case VALID -> {}
                case INVALID ->
                    findings.add("key " + key + " is not linearizable: no valid order explains "
                            + operations.get(search.stuckAt()) + "; preceding and concurrent operations: "
                            + around(operations, search.stuckAt()));
                case UNKNOWN -> unknown.add("key " + key + ": more than " + maxStates + " states");
            }
        });
        if (findings.isEmpty() && !unknown.isEmpty()) {
            return Verdict.unknown(String.join("; ", unknown));
        }
        return Verdict.of(findings);
    }

    /** Reports reads of values that no client had tried to write yet. Lost writes cannot explain these. */
    private static void findPhantoms(String key, List<Operation> operations, List<String> findings) {
        Map<String, Long> firstWritten = new HashMap<>();
        for (Operation operation : operations) {
            JsonNode value = operation.value().get(1);
            if (!operation.is("read")) {
                JsonNode written = operation.is("cas") ? value.get(1) : value;
                firstWritten.merge(written.toString(), operation.start(), Math::min);
            }
        }
        for (Operation operation : operations) {
            JsonNode value = operation.value().get(1);
            boolean isValue = operation.is("read") && !value.isNull();
            if (isValue && firstWritten.getOrDefault(value.toString(), Operation.NEVER) > operation.end()) {
                findings.add("phantom: read a value that was never written to key " + key + ": " + operation);
            }
        }
    }

    private static List<Operation> around(List<Operation> operations, int at) {
        Operation stuck = operations.get(at);
        return operations.stream()
                .filter(other -> !other.equals(stuck) && other.start() < stuck.end())
                .sorted(Comparator.comparingLong(Operation::start).reversed())
                .limit(8)
                .toList();
    }

    private static List<Linearization.Step> steps(List<Operation> operations) {
        Map<String, Integer> values = new HashMap<>();
        values.put("null", Linearization.NOTHING);
        List<Linearization.Step> steps = new ArrayList<>();
        for (Operation operation : operations) {
            JsonNode value = operation.value().get(1);
            boolean isCas = operation.is("cas");
            steps.add(new Linearization.Step(
                    switch (operation.function()) {
                        case "read" -> Linearization.Kind.READ;
                        case "write" -> Linearization.Kind.WRITE;
                        case "cas" -> Linearization.Kind.CAS;
                        default ->
                            throw new IllegalArgumentException("unknown register operation: " + operation.function());
                    },
                    number(values, isCas ? value.get(0) : value),
                    isCas ? number(values, value.get(1)) : Linearization.NOTHING,
                    operation.start(),
                    operation.end()));
        }
        return steps;
    }

    private static int number(Map<String, Integer> values, JsonNode value) {
        return values.computeIfAbsent(value.toString(), text -> values.size());
    }
}
