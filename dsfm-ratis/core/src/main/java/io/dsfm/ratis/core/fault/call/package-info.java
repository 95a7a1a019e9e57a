/**
 * Decides about a call that an instance cannot finish. {@link CallPoll} finds out whether the leader fails or skips the
 * call, and {@link FallbackPoll} whether another node has succeeded where this one has only a fallback output.
 */
@NullMarked
package io.dsfm.ratis.core.fault.call;

import org.jspecify.annotations.NullMarked;
