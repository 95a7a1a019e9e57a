/**
 * The parts of an ordinary replicated state machine, and the values that the mechanisms exchange. Nothing here depends
 * on the race, the release rules or the vote rule.
 */
@NullMarked
package io.dsfm.ratis.core.base;

import org.jspecify.annotations.NullMarked;
