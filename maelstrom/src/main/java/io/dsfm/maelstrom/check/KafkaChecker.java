package io.dsfm.maelstrom.check;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.maelstrom.check.DependencyGraph.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the per-key logs of the {@code kafka} workload.
 *
 * <ul>
 *   <li>Each offset holds one message, and each message has one offset. Messages are unique.
 *   <li>Every polled message was sent, and a sent message is polled if a later one is.
 *   <li>While a process is assigned a key, its polls continue from its position without gaps.
 *   <li>A poll returns nothing for a key only at the end of that key's log.
 *   <li>Offset order, write-read dependencies and real-time order form no cycle.
 *   <li>The final polls return every message that is known to be in the log by then.
 *   <li>Committed offsets never decrease, and some client committed each of them.
 * </ul>
 */
final class KafkaChecker {

    /** No offset. */
    private static final long NONE = -1;

    private final List<String> findings = new ArrayList<>();
    private final Map<String, Log> logs = new HashMap<>();
    private final DependencyGraph order = new DependencyGraph();
    /** Process to assigned key to the next offset to poll. */
    private final Map<Integer, Map<String, Long>> positions = new HashMap<>();

    /** The expected and the actual offset of each polled message. */
    private final List<Step> steps = new ArrayList<>();

    /** Polls that returned nothing for a key. */
    private final List<Step> empties = new ArrayList<>();

    private final Map<Integer, FinalReads> finalReads = new HashMap<>();

    /** What the history shows of one key. Except for the first, the maps are by message. */
    private static final class Log {
        final TreeMap<Long, String> byOffset = new TreeMap<>();
        final Map<String, Long> offsets = new HashMap<>();
        final Map<String, Operation> senders = new HashMap<>();
        final Map<String, List<Operation>> polls = new HashMap<>();

        /** The earliest completed operation that proves the message is in the log. */
        final Map<String, Operation> witnesses = new HashMap<>();
    }

    /** The messages per key that a process's final polls returned, and the final polls that were empty. */
    private record FinalReads(Map<String, Set<String>> messages, List<Operation> empty) {}

    /** From the expected offset to the returned one, which is {@link #NONE} for an empty poll. */
    private record Step(Operation poll, String key, long from, long to) {}

    /** Call once. */
    Verdict check(List<Operation> operations) {
        operations.stream().filter(operation -> operation.is("send")).forEach(this::recordSend);
        // A process is sequential, so invocation order is also the order of its polls.
        for (Operation operation : operations) {
            if (operation.is("assign")) {
                recordAssignment(operation);
            } else if (operation.is("poll") && operation.isOk()) {
                recordPoll(operation);
            }
        }
        steps.forEach(this::findSkipped);
        empties.forEach(this::findStale);
        logs.forEach(this::findLost);
        finalReads.values().forEach(this::findMissing);
        List<Operation> commits = Operation.possible(operations, "commit_offsets");
        List<Operation> assignments = Operation.successful(operations, "assign").stream()
                .filter(operation -> operation.value().isObject())
                .toList();
        assignments.forEach(assignment -> findWrongCommitted(assignment, commits, assignments));
        findCycles(operations);
        return Verdict.of(findings);
    }

    private Log log(String key) {
        return logs.computeIfAbsent(key, unused -> new Log());
    }

    /** A step is {@code ["send", key, message]}. On success, {@code [offset, message]} replaces the message. */
    private void recordSend(Operation operation) {
        for (JsonNode step : operation.value()) {
            String key = step.get(1).asText();
            JsonNode argument = step.get(2);
            String message = operation.isOk() ? argument.get(1).toString() : argument.toString();
            log(key).senders.put(message, operation);
            if (operation.isOk()) {
                place(operation, key, argument.get(0).asLong(), message);
            }
        }
    }

    /**
     * Records an assignment. A client keeps its position in the keys that stay assigned, and starts new keys at
     * their committed offset.
     */
    private void recordAssignment(Operation operation) {
        int process = operation.invoked().process();
        if (!operation.isOk()) {
            return; // the previous assignment stays in effect
        }
        Map<String, Long> before = positions.getOrDefault(process, Map.of());
        Map<String, Long> next = new HashMap<>();
        for (JsonNode name : operation.invoked().value()) {
            String key = name.asText();
            long committed = Math.max(0, committed(operation, key));
            next.put(key, operation.isFinal() ? 0 : before.getOrDefault(key, committed));
        }
        positions.put(process, next);
        finalReads.remove(process);
        if (operation.isFinal()) {
            Map<String, Set<String>> messages = new HashMap<>();
            operation.invoked().value().forEach(key -> messages.put(key.asText(), new HashSet<>()));
            finalReads.put(process, new FinalReads(messages, new ArrayList<>()));
        }
    }

    private void place(Operation operation, String key, long offset, String message) {
        log(key).witnesses.merge(message, operation, (one, other) -> one.end() <= other.end() ? one : other);
        String other = log(key).byOffset.putIfAbsent(offset, message);
        if (other != null && !other.equals(message)) {
            findings.add("two messages at one offset: key=" + key + ", offset=" + offset + ", " + other + " and "
                    + message + ", seen by " + operation);
        }
        Long before = log(key).offsets.putIfAbsent(message, offset);
        if (before != null && before != offset) {
            findings.add("one message at two offsets: key=" + key + ", message=" + message + ", offsets=" + before
                    + " and " + offset + ", seen by " + operation);
        }
    }

    /** A step is {@code ["poll", {key: [[offset, message], ...]}]}. */
    private void recordPoll(Operation operation) {
        Map<String, Long> reached =
                positions.computeIfAbsent(operation.invoked().process(), unused -> new HashMap<>());
        FinalReads last = finalReads.get(operation.invoked().process());
        boolean isEmpty = true;
        Set<String> unpolled = new HashSet<>(reached.keySet());
        for (JsonNode step : operation.value()) {
            for (Map.Entry<String, JsonNode> entry : step.path(1).properties()) {
                String key = entry.getKey();
                for (JsonNode pair : entry.getValue()) {
                    String message = pair.get(1).toString();
                    isEmpty = false;
                    unpolled.remove(key);
                    if (last != null && last.messages().containsKey(key)) {
                        last.messages().get(key).add(message);
                    }
                    recordMessage(operation, reached, key, pair.get(0).asLong(), message);
                }
            }
        }
        unpolled.forEach(key -> empties.add(new Step(operation, key, reached.getOrDefault(key, 0L), NONE)));
        if (last != null && operation.isFinal() && isEmpty) {
            last.empty().add(operation);
        }
    }

    /** A process must have polled every message that was in the log before its empty final poll began. */
    private void findMissing(FinalReads last) {
        for (Operation empty : last.empty()) {
            last.messages().forEach((key, polled) -> findMissing(empty, key, polled));
        }
    }

    private void findMissing(Operation empty, String key, Set<String> polled) {
        log(key).witnesses.forEach((message, witness) -> {
            if (witness.end() < empty.start() && !polled.contains(message)) {
                findings.add("lost: key=" + key + ", message=" + message + ", confirmed by " + witness
                        + ", missing from the final polls of process "
                        + empty.invoked().process() + " up to " + empty);
            }
        });
    }

    private void findWrongCommitted(Operation assignment, List<Operation> commits, List<Operation> assignments) {
        for (JsonNode name : assignment.invoked().value()) {
            String key = name.asText();
            long committed = committed(assignment, key);
            long highest = NONE;
            for (Operation commit : commits) {
                if (commit.start() < assignment.end()) {
                    highest = Math.max(highest, committed(commit, key));
                }
                findRegression(commit, assignment, key);
            }
            for (Operation other : assignments) {
                findRegression(other, assignment, key);
            }
            if (committed > highest) {
                findings.add("offset was never committed: key=" + key + ", offset=" + committed + ", in " + assignment);
            }
        }
    }

    private void findRegression(Operation before, Operation assignment, String key) {
        if (before.end() < assignment.start() && committed(assignment, key) < committed(before, key)) {
            findings.add("committed offset went back: key=" + key + ", " + before + " and then " + assignment);
        }
    }

    private static long committed(Operation operation, String key) {
        return operation.value().path(key).asLong(NONE);
    }

    /** Reports messages between the expected and the returned offset. */
    private void findSkipped(Step step) {
        log(step.key())
                .byOffset
                .subMap(step.from(), true, step.to(), false)
                .forEach((offset, message) -> findings.add("skipped: key=" + step.key() + ", offset=" + offset
                        + ", message=" + message + ", poll from " + step.from() + " returned " + step.to()
                        + ", in "
                        + step.poll()));
    }

    /** Reports messages that an empty poll should have returned. */
    private void findStale(Step step) {
        Log log = log(step.key());
        log.byOffset.tailMap(step.from(), true).forEach((offset, message) -> {
            Operation witness = log.witnesses.get(message);
            if (witness != null && witness.end() < step.poll().start()) {
                findings.add("stale: key=" + step.key() + ", offset=" + offset + ", confirmed by " + witness
                        + ", missing from the poll at offset " + step.from() + " by " + step.poll());
            }
        });
    }

    /**
     * Orders sends by offset, each send before the polls that returned its message, and all operations by real
     * time.
     */
    private void findCycles(List<Operation> operations) {
        for (Operation operation : operations) {
            boolean isSend = operation.is("send") && !operation.isFailed();
            if (isSend || (operation.is("poll") && operation.isOk())) {
                order.add(operation);
            }
        }
        logs.forEach((key, log) -> {
            Operation before = null;
            for (String message : log.byOffset.values()) {
                Operation sender = log.senders.get(message);
                order.add(before, sender, Reason.WRITE_WRITE, message + " of key " + key);
                before = sender == null ? before : sender;
            }
        });
        logs.forEach((key, log) -> log.polls.forEach((message, polls) -> {
            Operation sender = log.senders.get(message);
            polls.forEach(poll -> order.add(sender, poll, Reason.WRITE_READ, message + " of key " + key));
        }));
        findings.addAll(order.cycles());
    }

    private void recordMessage(
            Operation operation, Map<String, Long> reached, String key, long offset, String message) {
        Long from = reached.put(key, offset + 1);
        if (from != null && offset < from) {
            findings.add("polled backwards: key=" + key + ", poll from " + from + " returned " + offset + ", in "
                    + operation);
        } else if (from != null) {
            steps.add(new Step(operation, key, from, offset));
        }
        Operation sender = log(key).senders.get(message);
        if (sender == null || sender.start() > operation.end()) {
            findings.add("phantom: key=" + key + ", message=" + message + " was not sent, polled by " + operation);
        } else if (sender.isFailed()) {
            findings.add("aborted: a failed send was polled: " + sender + ", by " + operation);
        }
        log(key).polls.computeIfAbsent(message, unused -> new ArrayList<>()).add(operation);
        place(operation, key, offset, message);
    }

    private void findLost(String key, Log log) {
        long last =
                log.polls.keySet().stream().mapToLong(log.offsets::get).max().orElse(NONE);
        log.senders.forEach((message, sender) -> {
            if (sender.isOk() && !log.polls.containsKey(message) && log.offsets.get(message) < last) {
                findings.add("lost: never polled, although a later offset was: key=" + key + ", " + sender);
            }
        });
    }
}
