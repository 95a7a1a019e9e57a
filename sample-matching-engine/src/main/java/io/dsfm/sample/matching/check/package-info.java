/** What {@code dsfm check} sends to the engine. It is in the jar, so that the check also runs from an installed archive. */
@NullMarked
package io.dsfm.sample.matching.check;

import org.jspecify.annotations.NullMarked;
