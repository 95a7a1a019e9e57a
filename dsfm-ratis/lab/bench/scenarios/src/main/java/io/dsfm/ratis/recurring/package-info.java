/** Measures how long results wait while one variant's bug recurs, and its instance is rebuilt again and again. */
@NullMarked
package io.dsfm.ratis.recurring;

import org.jspecify.annotations.NullMarked;
