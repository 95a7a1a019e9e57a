/**
 * Starts, signals and watches operating system processes, for local clusters and test harnesses. Not public API.
 */
@NullMarked
package io.dsfm.ratis.support.process;

import org.jspecify.annotations.NullMarked;
