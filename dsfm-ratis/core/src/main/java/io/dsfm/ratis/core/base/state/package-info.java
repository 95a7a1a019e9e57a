/**
 * What all parts of the replicated state share: the undo log and the snapshot format number.
 */
@NullMarked
package io.dsfm.ratis.core.base.state;

import org.jspecify.annotations.NullMarked;
