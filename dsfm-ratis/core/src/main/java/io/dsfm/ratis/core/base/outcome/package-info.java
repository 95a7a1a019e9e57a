/**
 * What an instance produces for each input: an {@link Outcome}, or many of them packed into a {@link ResultRun}.
 */
@NullMarked
package io.dsfm.ratis.core.base.outcome;

import org.jspecify.annotations.NullMarked;
