/**
 * Describes the calls of an application's state machine, and the ways in which they fail.
 */
@NullMarked
package io.dsfm.ratis.core.base.machine;

import org.jspecify.annotations.NullMarked;
