/**
 * Leader election on top of Ratis: extra conditions for granting a vote, fast failover, leadership transfer, leader
 * priorities, and a backup copy of the node's vote.
 */
@NullMarked
package io.dsfm.ratis.node.group.election;

import org.jspecify.annotations.NullMarked;
