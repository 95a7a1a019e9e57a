package io.dsfm.demo.fault;

/**
 * An injected fault and its measurements.
 *
 * @param node the target, which was the leader at the time
 * @param inFlight the number of orders without a result at that moment
 * @param injectedNanos {@link System#nanoTime()} just before the signal
 * @param failoverNanos the time from the signal to the first result of an order submitted after it
 * @param recoveryNanos the time from the signal until the node was back and caught up
 */
public record Fault(
        FaultKind kind, String node, long inFlight, long injectedNanos, long failoverNanos, long recoveryNanos) {}
