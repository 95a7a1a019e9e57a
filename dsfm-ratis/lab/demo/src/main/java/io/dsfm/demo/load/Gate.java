package io.dsfm.demo.load;

/** A hook before each order, used to trigger faults and other events at fixed points in the flow. */
@FunctionalInterface
public interface Gate {

    /**
     * Called on the sending thread before each order. May block.
     *
     * @param submitted the number of orders submitted so far
     * @return how long the load was deliberately paused, in nanoseconds; later orders are postponed by this time
     * @throws InterruptedException to abort the run
     */
    long pass(long submitted) throws InterruptedException;

    /** Whether the order that just passed should be sent immediately, ahead of its due time. */
    default boolean isUrgent() {
        return false;
    }

    default Gate then(Gate next) {
        Gate first = this;
        return new Gate() {
            @Override
            public long pass(long submitted) throws InterruptedException {
                return first.pass(submitted) + next.pass(submitted);
            }

            @Override
            public boolean isUrgent() {
                return first.isUrgent() || next.isUrgent();
            }
        };
    }
}
