/** Switches one instance's replica to another build. The instance sees only a {@code ReplicaStore}. */
@NullMarked
package io.dsfm.ratis.node.upgrade.replica;

import org.jspecify.annotations.NullMarked;
