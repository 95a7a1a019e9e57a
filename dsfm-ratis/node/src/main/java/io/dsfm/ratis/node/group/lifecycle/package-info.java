/**
 * A node's lifecycle as a state machine. Start with {@link io.dsfm.ratis.node.group.lifecycle.NodeState}. This package
 * depends on no other part of the node.
 */
@NullMarked
package io.dsfm.ratis.node.group.lifecycle;

import org.jspecify.annotations.NullMarked;
