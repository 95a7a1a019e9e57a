/**
 * Compares the performance of this checkout with earlier releases. Each build runs through its own launcher, so this package
 * may use only the configuration keys, commands and metrics that all of them have.
 */
@NullMarked
package io.dsfm.ratis.compare;

import org.jspecify.annotations.NullMarked;
