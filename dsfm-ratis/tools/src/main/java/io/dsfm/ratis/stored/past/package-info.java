/**
 * Answers questions about the past by replay: the tables at a point, for {@code dsfm table --at}, and the changes of a
 * row, for {@code dsfm history}.
 */
@NullMarked
package io.dsfm.ratis.stored.past;

import org.jspecify.annotations.NullMarked;
