/** Takes snapshots of committed state from this node's instances, and loads snapshots into them. */
@NullMarked
package io.dsfm.ratis.node.snapshot.job;

import org.jspecify.annotations.NullMarked;
