/** The counter that the comparison of releases deploys. It may use only the API of the oldest release that is compared. */
@NullMarked
package io.dsfm.bench.counter;

import org.jspecify.annotations.NullMarked;
