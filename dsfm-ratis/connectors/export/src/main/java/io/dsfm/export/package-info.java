/** Delivers the events of a group to a sink, exactly once and in order. */
@NullMarked
package io.dsfm.export;

import org.jspecify.annotations.NullMarked;
