/**
 * Mechanism 1: non-identical instances race on one log. Start with {@link Arbiter}, which picks one outcome per input
 * by the {@link ReleasePolicy}, compares the others with it, and quarantines faulty instances. {@link UncommittedTail}
 * finds the speculatively executed entries that a new leader has replaced.
 *
 * <p>This package decides which output is the result. It does not decide when a client may see it.
 */
@NullMarked
package io.dsfm.ratis.core.race;

import org.jspecify.annotations.NullMarked;
