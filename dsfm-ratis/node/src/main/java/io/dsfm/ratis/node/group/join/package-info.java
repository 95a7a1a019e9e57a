/**
 * How a node with an empty data directory starts to participate: it bootstraps a new group, is added to a running
 * one, or rejoins after losing its disk. The decision itself is {@link io.dsfm.ratis.core.base.member.JoinRule}; this package
 * persists it.
 */
@NullMarked
package io.dsfm.ratis.node.group.join;

import org.jspecify.annotations.NullMarked;
