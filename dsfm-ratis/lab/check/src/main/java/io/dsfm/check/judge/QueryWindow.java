package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.ratis.core.base.replica.Replica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An answered query, and the states that real time allows it to have seen.
 *
 * @param after the acknowledged input with the highest sequence among those that ended before the query began, or null
 * @param lastSequence the sequence before that of every input that began after the query had ended
 */
record QueryWindow(Call query, @Nullable Call after, long lastSequence) {

    /** Returns the windows in the order in which the queries were sent, which is also that of their first sequences. */
    static List<QueryWindow> of(List<Call> calls) {
        List<Call> inputs = calls.stream().filter(call -> call.sequence() > 0).toList();
        // For each moment, the latest input in the log that had ended by then, and the earliest that began from then
        // on.
        TreeMap<Long, Call> latestEnded = new TreeMap<>();
        for (Call input : sorted(inputs, Comparator.comparingLong(Call::endNanos))) {
            if (latestEnded.isEmpty()
                    || input.sequence() > latestEnded.lastEntry().getValue().sequence()) {
                latestEnded.put(input.endNanos(), input);
            }
        }
        TreeMap<Long, Call> earliestBegun = new TreeMap<>();
        for (Call input :
                sorted(inputs, Comparator.comparingLong(Call::startNanos).reversed())) {
            if (earliestBegun.isEmpty()
                    || input.sequence() < earliestBegun.firstEntry().getValue().sequence()) {
                earliestBegun.put(input.startNanos(), input);
            }
        }
        List<QueryWindow> windows = new ArrayList<>();
        for (Call call : sorted(calls, Comparator.comparingLong(Call::startNanos))) {
            if (call.ending() instanceof Call.Answered) {
                Map.Entry<Long, Call> before = latestEnded.lowerEntry(call.startNanos());
                Map.Entry<Long, Call> later = earliestBegun.higherEntry(call.endNanos());
                windows.add(new QueryWindow(
                        call,
                        before == null ? null : before.getValue(),
                        later == null ? Long.MAX_VALUE : later.getValue().sequence() - 1));
            }
        }
        return windows;
    }

    private static List<Call> sorted(List<Call> calls, Comparator<Call> order) {
        return calls.stream().sorted(order).toList();
    }

    long firstSequence() {
        return after == null ? 0 : after.sequence();
    }

    /** Runs the query on a replica. Returns null if it throws. */
    byte @Nullable [] ask(Replica replica) {
        try {
            return replica.query(query.request().caller(), query.request().bytes());
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            return null; // on a node too, only the query would fail
        }
    }

    boolean isAnsweredBy(byte @Nullable [] answer) {
        return Arrays.equals(answer, query.reply().orElseThrow());
    }
}
