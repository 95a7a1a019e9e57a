package io.dsfm.ratis.stored.history;

/**
 * A summary of a log, from one pass over it.
 *
 * @param lastIndex the last complete entry; one below the first surveyed index if there is none
 * @param releasedSequence the sequence of the latest checkpoint; 0 if there is none
 * @param torn describes a torn write after the last complete entry; empty if there is none
 */
public record LogSurvey(long lastIndex, long releasedSequence, String torn) {}
