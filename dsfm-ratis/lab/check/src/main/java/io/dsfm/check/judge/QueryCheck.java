package io.dsfm.check.judge;

import io.dsfm.ratis.core.base.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the queries are linearizable: each answer is that of a state in its {@link QueryWindow}, and no query sees an
 * earlier state than one that had ended before it began.
 *
 * <p>It gives each query the earliest state that fits. A later one could only make it harder to place the queries after
 * it, so this finds an order whenever there is one, without a search.
 */
final class QueryCheck implements Probe {

    /** The queries without a state, in the order of their starts. */
    private final List<QueryWindow> unplaced;

    private final NavigableSet<QueryWindow> unplacedByEnd = new TreeSet<>(
            Comparator.comparingLong((QueryWindow window) -> window.query().endNanos())
                    .thenComparingInt(window -> window.query().number()));

    QueryCheck(List<QueryWindow> windows) {
        unplaced = new ArrayList<>(windows);
        unplacedByEnd.addAll(windows);
    }

    @Override
    public void onState(Replica replica) {
        if (!unplaced.isEmpty() && unplacedByEnd.first().lastSequence() < replica.sequence()) {
            throw new Found("a query fits no state in its window");
        }
        // A placed query frees those that began after its end, and these come later in the list.
        Iterator<QueryWindow> windows = unplaced.iterator();
        while (windows.hasNext()) {
            QueryWindow window = windows.next();
            boolean followsUnplaced =
                    window.query().startNanos() > unplacedByEnd.first().query().endNanos();
            if (followsUnplaced || window.firstSequence() > replica.sequence()) {
                return;
            }
            if (window.isAnsweredBy(window.ask(replica))) {
                windows.remove();
                unplacedByEnd.remove(window);
            }
        }
    }

    /** After the replay, returns the first query that fits no state. */
    Optional<QueryWindow> failed() {
        return unplaced.isEmpty() ? Optional.empty() : Optional.of(unplacedByEnd.first());
    }

    /** Finds the states around a query's window that do give its answer, which tells a stale read from a wrong one. */
    static final class Nearest implements Probe {

        static final long NONE = -1;

        private final QueryWindow window;
        private long latestSequence = NONE;
        private byte @Nullable [] expected;

        Nearest(QueryWindow window) {
            this.window = window;
        }

        @Override
        public void onState(Replica replica) {
            if (replica.sequence() > Math.max(window.firstSequence(), window.lastSequence())) {
                throw new Found("the window has ended");
            }
            byte[] answer = window.ask(replica);
            if (window.isAnsweredBy(answer)) {
                latestSequence = replica.sequence();
            } else if (expected == null && replica.sequence() >= window.firstSequence()) {
                expected = answer;
            }
        }

        /** The last sequence, up to the end of the window, at which the answer was right; or {@link #NONE}. */
        long latestSequence() {
            return latestSequence;
        }

        /** The first other answer within the window; null if there is none, or the query threw. */
        byte @Nullable [] expected() {
            return expected;
        }
    }
}
