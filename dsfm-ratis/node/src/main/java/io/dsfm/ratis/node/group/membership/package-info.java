/**
 * Group membership: the current voters, learners and observers, the leader's view of their progress, and membership
 * changes.
 */
@NullMarked
package io.dsfm.ratis.node.group.membership;

import org.jspecify.annotations.NullMarked;
