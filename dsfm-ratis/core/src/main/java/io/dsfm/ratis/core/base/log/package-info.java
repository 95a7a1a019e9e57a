/**
 * The contents of log entries, and their encoding, which is a stored format. Start with {@link Input}.
 * {@link Decisions} and {@link Skips} hold the effect of the committed decisions.
 */
@NullMarked
package io.dsfm.ratis.core.base.log;

import org.jspecify.annotations.NullMarked;
