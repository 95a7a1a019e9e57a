/** Decides which node pauses for a snapshot, and lets the other nodes fetch that snapshot. */
@NullMarked
package io.dsfm.ratis.node.snapshot.schedule;

import org.jspecify.annotations.NullMarked;
