package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.release.Watermark;

/**
 * The progress of final (non-provisional) results, and counters for provisional ones.
 *
 * @param index the entry of the last released outcome
 * @param sequence the sequence of the last final result
 * @param watermark the last result that a new leader must have executed
 * @param provisional the number of results released as provisional
 * @param revoked the number of results revoked
 */
public record Released(long index, long sequence, Watermark watermark, long provisional, long revoked) {}
