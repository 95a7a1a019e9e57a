package io.dsfm.ratis.node.monitoring.live;

/**
 * A committed result on the live page, in the application's text format.
 *
 * @param input empty if the log no longer has it
 * @param output the reply and the events
 */
public record ResultLine(long sequence, String input, String output) {}
