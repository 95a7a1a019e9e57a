package io.dsfm.ratis.core.race;

/**
 * How fast an instance is compared with the other instances of its node.
 *
 * @param wins how many outputs it produced first
 * @param duplicates how many outputs it produced after another instance
 * @param leadMedianNanos its median lead over the second instance when it won
 * @param leadP99Nanos the 99th percentile of that lead
 */
public record InstanceScore(long wins, long duplicates, long leadMedianNanos, long leadP99Nanos) {}
