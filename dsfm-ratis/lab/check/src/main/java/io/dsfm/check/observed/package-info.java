/** What a run has seen of the group, as plain values. All times count from the start of the run. */
@NullMarked
package io.dsfm.check.observed;

import org.jspecify.annotations.NullMarked;
