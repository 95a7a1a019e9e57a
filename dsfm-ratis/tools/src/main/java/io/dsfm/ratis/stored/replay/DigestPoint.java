package io.dsfm.ratis.stored.replay;

/**
 * The state digest after an input. It matches what {@code dsfm status} shows for an instance at the same sequence.
 *
 * @param index the index of the entry that contains the input
 * @param timestampNanos the log timestamp, in nanoseconds since the epoch
 * @param digest covers the state machine's state, the timers and all outputs so far
 */
public record DigestPoint(long sequence, long index, long timestampNanos, long digest) {}
