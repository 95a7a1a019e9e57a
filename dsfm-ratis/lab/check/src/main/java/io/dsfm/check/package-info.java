/**
 * {@code dsfm check}: runs an application on three real nodes under faults, and compares what its clients saw with
 * replays of the log.
 *
 * <p>{@code project} loads the application, {@code run} drives the group and records what {@code observed} describes,
 * {@code judge} finds the faults in it, and {@code report} shows them. Nodes never have these classes on their class path.
 *
 * <p>{@code maelstrom} is the command {@code dsfm maelstrom}, which shares {@code project}.
 */
@NullMarked
package io.dsfm.check;

import org.jspecify.annotations.NullMarked;
