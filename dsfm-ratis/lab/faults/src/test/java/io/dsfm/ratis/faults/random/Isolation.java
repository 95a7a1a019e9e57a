package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Checks that a leader which is cut off answers no query. Such an answer is stale only if a successor has already released a result,
 * which the history rarely shows before the old leader steps down.
 *
 * <p>Threading: any thread.
 */
final class Isolation {

    /** Each node that can exchange no request and reply with any other, and an object that identifies that period. */
    private final Map<String, Object> periods = new ConcurrentHashMap<>();

    private final Consumer<Violation> report;

    Isolation(Consumer<Violation> report) {
        this.report = report;
    }

    /** Call it before the links of the other nodes are healed. */
    void keepOnly(Collection<String> nodes) {
        periods.keySet().retainAll(nodes);
    }

    /** Call it after the links are cut. */
    void add(Collection<String> nodes) {
        nodes.forEach(node -> periods.putIfAbsent(node, new Object()));
    }

    /** Call it before a query is sent to the node, and run the result when it is answered. */
    Runnable onQuery(String node) {
        Object period = periods.get(node);
        return () -> {
            if (period != null && period.equals(periods.get(node))) {
                report.accept(new Violation(Check.ONE_RESULT, node + " has answered a query while it was cut off"));
            }
        };
    }
}
