package io.dsfm.demo.fault;

/**
 * Spreads faults evenly over the order flow.
 *
 * @param orders the total number of orders
 * @param faults the number of faults, less than {@code orders}
 */
public record FaultSchedule(long orders, int faults) {

    public FaultSchedule {
        if (faults < 0 || faults > 0 && faults >= orders) {
            throw new IllegalArgumentException("invalid number of kills: kills=" + faults + ", orders=" + orders
                    + ", accepted: 0 to less than the number of orders");
        }
    }

    /** The number of orders after which a fault, numbered from 1, is due. At least one order follows it. */
    public long position(int fault) {
        return orders * fault / (faults + 1);
    }

    /** The latest point to which a fault may be postponed: halfway to the next fault, or to the end. */
    public long latest(int fault) {
        long next = fault < faults ? position(fault + 1) : orders;
        return Math.min(orders - 1, (position(fault) + next) / 2);
    }

    public boolean due(int injected, long submitted) {
        return injected < faults && submitted >= position(injected + 1);
    }
}
