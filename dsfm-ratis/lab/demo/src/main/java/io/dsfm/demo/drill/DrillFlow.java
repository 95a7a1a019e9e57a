package io.dsfm.demo.drill;

import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A generated flow with evenly spaced poison orders, each of which triggers one {@link InjectedFault}.
 *
 * <p>Threading: one thread calls {@link #next}; any thread may call the other methods.
 */
public final class DrillFlow implements OrderFlow {

    private final GeneratedFlow orders;
    private final List<InjectedFault> faults;
    private final long count;
    private final long distance;
    private long emitted;

    /**
     * Creates a flow of {@code count} orders that includes one poison order per fault, in the order of the list. There
     * must be more orders than faults.
     */
    public DrillFlow(long seed, long count, List<InjectedFault> faults) {
        this.orders = new GeneratedFlow(seed, count - faults.size());
        this.faults = List.copyOf(faults);
        this.count = count;
        this.distance = count / (faults.size() + 1);
    }

    @Override
    public byte @Nullable [] next() {
        emitted++;
        return isFault(emitted) ? faults.get((int) (emitted / distance) - 1).order() : orders.next();
    }

    public long count() {
        return count;
    }

    /** Whether the order with this sequence, counted from 1, is a poison order. */
    public boolean isFault(long sequence) {
        return sequence % distance == 0 && sequence / distance <= faults.size();
    }

    /** The number of poison orders among the first {@code orders}. */
    public long faultsThrough(long orders) {
        return Math.min(orders / distance, faults.size());
    }

    /** The sequence of the order that triggers the fault with this zero-based number. */
    public long sequenceOf(int fault) {
        return (fault + 1) * distance;
    }
}
