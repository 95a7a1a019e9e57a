/**
 * Decides whether a run was correct. The log gives the order of all inputs, so it needs no search and no model: it replays
 * the log, and compares. It must not know how the run was made.
 *
 * <p>{@code ReplayTrials} replays the log in several ways, to find the application's mistakes and to tell them apart.
 * {@code ResultCheck} and {@code QueryCheck} compare what the clients saw with one of those replays.
 */
@NullMarked
package io.dsfm.check.judge;

import org.jspecify.annotations.NullMarked;
