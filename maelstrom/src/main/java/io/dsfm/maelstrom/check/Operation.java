package io.dsfm.maelstrom.check;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An invocation paired with its completion.
 *
 * @param ended the completion, or null if the history has none
 */
public record Operation(HistoryEvent invoked, @Nullable HistoryEvent ended) {

    /** The end of an operation that did not complete successfully. */
    static final long NEVER = Long.MAX_VALUE;

    /** Pairs the events of a history, in invocation order. */
    public static List<Operation> of(List<HistoryEvent> history) {
        Map<Integer, HistoryEvent> open = new HashMap<>();
        Map<Long, Operation> operations = new TreeMap<>();
        for (HistoryEvent event : history) {
            if (event.process() == HistoryEvent.NEMESIS) {
                continue;
            }
            if (event.type() == HistoryEvent.Type.INVOKE) {
                HistoryEvent before = open.put(event.process(), event);
                if (before != null) {
                    throw new IllegalArgumentException("process has two open invocations: process=" + event.process()
                            + ", indexes=" + before.index() + " and " + event.index());
                }
                operations.put(event.index(), new Operation(event, null));
            } else {
                HistoryEvent invoked = open.remove(event.process());
                if (invoked == null) {
                    throw new IllegalArgumentException("completion without an invocation: index=" + event.index());
                }
                operations.put(invoked.index(), new Operation(invoked, event));
            }
        }
        return new ArrayList<>(operations.values());
    }

    static List<Operation> successful(List<Operation> operations, String function) {
        return operations.stream()
                .filter(operation -> operation.is(function) && operation.isOk())
                .toList();
    }

    /** The operations that took effect, or may have. */
    static List<Operation> possible(List<Operation> operations, String function) {
        return operations.stream()
                .filter(operation -> operation.is(function) && !operation.isFailed())
                .toList();
    }

    /** An operation without a completion is indeterminate. */
    public HistoryEvent.Type type() {
        return ended == null ? HistoryEvent.Type.INFO : ended.type();
    }

    public double latencyMillis() {
        return ended == null ? 0 : (ended.timeNanos() - invoked.timeNanos()) / 1e6;
    }

    boolean is(String function) {
        return function().equals(function);
    }

    boolean isOk() {
        return type() == HistoryEvent.Type.OK;
    }

    /** Whether the operation definitely had no effect. */
    boolean isFailed() {
        return type() == HistoryEvent.Type.FAIL;
    }

    /** Whether the operation succeeded after all faults were healed. */
    boolean isFinal() {
        return isOk() && ended != null && "final".equals(ended.error());
    }

    String function() {
        return invoked.function();
    }

    /** The result of a successful operation, otherwise its argument. */
    public JsonNode value() {
        return isOk() && ended != null ? ended.value() : invoked.value();
    }

    /** The index of the invocation. */
    public long start() {
        return invoked.index();
    }

    /** The index of the successful completion, or {@link #NEVER}. */
    long end() {
        return isOk() && ended != null ? ended.index() : NEVER;
    }

    /** Compares only the invocation index, which is unique and cheap. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Operation that && that.start() == start();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(invoked.index());
    }

    @Override
    public String toString() {
        String how = ended == null ? "open" : ended.type().name().toLowerCase(Locale.ROOT);
        return "[" + invoked.index() + (ended == null ? "" : "-" + ended.index()) + " process " + invoked.process()
                + " " + function() + " " + value() + " " + how + "]";
    }
}
