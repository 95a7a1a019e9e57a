/**
 * {@code dsfm calls}: the pairs of groups that call each other, what a restore has cost them, and their unresolved calls. It is
 * an ordinary client of both groups, and keeps no state, so every step is safe to repeat.
 */
@NullMarked
package io.dsfm.ratis.cli.pairs;

import org.jspecify.annotations.NullMarked;
