/**
 * Finds out what a corrected build would have done differently on a stored history, for {@code dsfm impact}. Start with
 * {@link io.dsfm.ratis.stored.impact.Impact}.
 */
@NullMarked
package io.dsfm.ratis.stored.impact;

import org.jspecify.annotations.NullMarked;
