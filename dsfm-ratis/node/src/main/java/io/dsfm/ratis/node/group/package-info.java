/** This node as a member of its group: joining, recovering, electing a leader and changing the membership. */
@NullMarked
package io.dsfm.ratis.node.group;

import org.jspecify.annotations.NullMarked;
